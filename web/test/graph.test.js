import assert from 'node:assert/strict';
import { env } from 'node:process';
import { test } from 'node:test';
import { collapse } from '../src/graph/groups.js';
import { layOut, NODE_HEIGHT } from '../src/graph/layout.js';

const SEED = Number(env.SIGNALBOX_TEST_SEED ?? 0);
const range = (length) => Array.from({ length }, (_, at) => at);

/** Returns a function that gives a number below its argument. */
function randomOf(seed) {
  let state = seed;
  return (bound) => {
    state = (state * 48271) % 2147483647;
    return state % bound;
  };
}

/** An acyclic graph whose nodes are in any order. */
function randomNeeds(random) {
  const order = [];
  for (const node of range(1 + random(40))) order.splice(random(node + 1), 0, node);
  const needs = [];
  for (const [at, node] of order.entries())
    needs[node] = [...new Set(range(at && random(4)).map(() => order[random(at)]))];
  return needs;
}

function reachable(start, next) {
  const found = new Set([start]);
  for (const each of found) for (const other of next(each)) found.add(other);
  found.delete(start);
  return found;
}

/** For each node, the nodes that the drawn edges lead to, also through other nodes. */
function drawnDependents({ boxes, edges }) {
  const next = new Map();
  const add = (from, to) => next.set(from, [...(next.get(from) ?? []), to]);
  for (const [, x, y, kind, rest] of edges.matchAll(/M(\S+) ([\d.]+)([HC])([^M]+)/g))
    add(`${x} ${y}`, kind === 'H' ? `${rest} ${y}` : rest.split(' ').slice(-2).join(' '));
  const lefts = boxes.map(({ x, y }) => `${x} ${y + NODE_HEIGHT / 2}`);
  for (const [node, { x, y, width }] of boxes.entries()) add(lefts[node], `${x + width} ${y + NODE_HEIGHT / 2}`);
  return lefts.map((left) => {
    const points = reachable(left, (point) => next.get(point) ?? []);
    return new Set(range(boxes.length).filter((node) => points.has(lefts[node])));
  });
}

function assertApart({ boxes, width, height }, message) {
  const sorted = [...boxes].sort((a, b) => a.x - b.x || a.y - b.y);
  for (const [at, box] of sorted.entries()) {
    assert.ok(box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + NODE_HEIGHT <= height, message);
    const next = sorted[at + 1];
    if (next) assert.ok(next.x === box.x ? next.y >= box.y + NODE_HEIGHT : next.x > box.x + box.width, message);
  }
}

function assertRightwards(needs, { boxes }, message) {
  for (const [node, list] of needs.entries())
    for (const need of list) assert.ok(boxes[need].x + boxes[need].width < boxes[node].x, message);
}

const layOutEqual = (needs) =>
  layOut(
    needs,
    needs.map(() => 128),
  );

test('a random graph is drawn rightwards, without overlaps, and with exactly its dependencies', () => {
  for (let seed = SEED + 1; seed <= SEED + 300; seed++) {
    const random = randomOf(seed);
    const needs = randomNeeds(random);
    const widths = needs.map(() => 128 + random(100));
    const layout = layOut(needs, widths);
    assertApart(layout, `seed ${seed}`);
    assertRightwards(needs, layout, `seed ${seed}`);
    const dependents = drawnDependents(layout);
    for (const node of needs.keys()) {
      assert.ok(layout.boxes[node].width >= widths[node], `seed ${seed}`);
      const drawn = new Set(range(needs.length).filter((other) => dependents[other].has(node)));
      assert.deepEqual(
        drawn,
        reachable(node, (each) => needs[each]),
        `seed ${seed}`,
      );
    }
  }
});

test('an implied dependency is not drawn', () => {
  assert.equal(layOutEqual([[], [0], [0, 1]]).edges, layOutEqual([[], [0], [1]]).edges);
});

test('collapsing random groups loses only dependencies that are part of a cycle', () => {
  let cycles = 0;
  for (let seed = SEED + 1; seed <= SEED + 300; seed++) {
    const random = randomOf(seed);
    const tasks = randomNeeds(random).map((needs, at) => ({ name: `t${at}`, needs, group: ['a', 'b', ''][random(3)] }));
    const nodes = collapse(tasks, []);
    assert.equal(
      nodes.reduce((sum, { size }) => sum + size, 0),
      tasks.length,
    );
    const layout = layOutEqual(nodes.map(({ needs }) => needs));
    assertApart(layout, `seed ${seed}`);
    const dependents = drawnDependents(layout);
    const placeOf = (task) => nodes.findIndex(({ name }) => name === task.name || name === task.group);
    for (const task of tasks)
      for (const need of task.needs) {
        const [from, to] = [placeOf(tasks[need]), placeOf(task)];
        if (from === to || dependents[from].has(to)) continue;
        cycles++;
        assert.ok(reachable(from, (each) => nodes[each].needs).has(to), `seed ${seed}`);
      }
  }
  assert.ok(cycles > 0);
});

const LARGE = {
  chain: (at) => (at ? [at - 1] : []),
  'fan-out': (at) => (at ? [0] : []),
  layers: (at) => (at < 100 ? [] : [at - 100, at - 100 - (at % 100) + ((at * 7 + 1) % 100)]),
  'chain with an input for each step': (at) => (at === 0 ? [] : at % 2 ? [0] : [at - 1, at - 2]),
};
for (const [name, needsOf] of Object.entries(LARGE)) {
  test(`10,000 tasks: ${name}`, () => {
    const needs = range(10_000).map(needsOf);
    const layout = layOutEqual(needs);
    assertApart(layout);
    assertRightwards(needs, layout);
    assert.ok(layout.edges.length < 5_000_000);
  });
}

const items = (group, count) => range(count).map((at) => ({ name: `${group}.${at}`, group, state: 'SUCCEEDED' }));
const summary = (nodes) => nodes.map(({ name, size, needs, task }) => `${name} ${size} ${task.state} [${needs}]`);

test('a generated group includes its parent, and shows its most urgent task', () => {
  const tasks = [
    { name: 'load', state: 'WAITING', needs: range(8).map((at) => at + 2) },
    { name: 'report', state: 'WAITING', needs: [0] },
    ...items('load', 7),
    { name: 'load.7', group: 'load', state: 'FAILED' },
  ];
  assert.deepEqual(summary(collapse(tasks, [])), ['load 8 FAILED []', 'report 1 WAITING [0]']);
  assert.equal(collapse(tasks, ['load']).length, tasks.length);
});

test('a small group is open, except in a large graph', () => {
  assert.equal(collapse(items('small', 3), []).length, 3);
  assert.deepEqual(summary(collapse([...items('small', 3), ...items('large', 200)], [])), [
    'small 3 SUCCEEDED []',
    'large 200 SUCCEEDED []',
  ]);
});
