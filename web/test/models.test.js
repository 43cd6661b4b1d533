import assert from 'node:assert/strict';
import { test } from 'node:test';
import { labelsOf, sharedScope } from '../src/graph/labels.js';
import { around, withChecks } from '../src/graph/models.js';

const model = (name, needs, more) => ({ name: `m.${name}`, childOf: 'm', state: 'SUCCEEDED', needs, ...more });
const edges = (nodes) => nodes.flatMap(({ name, needs }) => needs.map((need) => `${nodes[need].name}>${name}`));

test('a test becomes a check of its model, and the other edges stay', () => {
  const nodes = withChecks([
    model('a', []),
    model('t', [0], { checkOf: 0, state: 'FAILED' }),
    model('b', [0]),
    model('c', [0, 2]),
  ]);
  assert.deepEqual(edges(nodes), ['m.a>m.b', 'm.a>m.c', 'm.b>m.c']);
  assert.equal(nodes[0].state, 'FAILED');
});

test('a search in 2,000 models shows the nearest on both sides', () => {
  const chain = Array.from({ length: 2000 }, (_, at) => model(`n${at}`, at ? [at - 1] : []));
  const { nodes, first } = around(chain, 'N100');
  assert.deepEqual([nodes[0].name, first, nodes.at(-1).name, nodes.length], ['m.n80', 'm.n100', 'm.n120', 41]);
  assert.deepEqual(around(chain, 'none').nodes, []);
});

test('names that differ get labels that differ', () => {
  const words = ['orders', 'customers', 'stg_orders', 'stg_customers', 'x'.repeat(30)];
  const names = words.flatMap((a) => words.map((b) => `relationships_${a}_to_${b}_by_their_customer_id`));
  const labels = labelsOf(names);
  assert.equal(new Set(labels).size, names.length);
  assert.ok(labels.every((label) => label.length <= 28));
  assert.equal(
    sharedScope(['shop-prod/warehouse.raw_customers', 'shop-prod/warehouse.raw_orders']),
    'shop-prod/warehouse.',
  );
});
