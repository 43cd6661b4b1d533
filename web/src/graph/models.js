// Prepares a graph with dbt nodes: tests become checks on their models, and a search selects a part.
import { ownName } from './labels.js';

/** @typedef {Api.TaskGraph_Node & { checks?: Api.TaskGraph_Node[] }} Node */

/** A search adds whole steps around its matches while they fit. */
const NEIGHBOURS_MAX = 40;

/**
 * @param {Node[]} nodes
 * @param {(node: Node, at: number) => boolean} isWanted
 * @returns {Node[]}
 */
function select(nodes, isWanted) {
  let next = 0;
  const places = nodes.map((node, at) => (isWanted(node, at) ? next++ : -1));
  return nodes
    .filter((_, at) => places[at] >= 0)
    .map((node) => ({ ...node, needs: (node.needs ?? []).map((need) => places[need]).filter((need) => need >= 0) }));
}

/** @param {Node} node */
export const failedChecks = ({ checks = [] }) => checks.filter(({ state }) => state === 'FAILED');

/**
 * A node with a failed check counts as failed.
 * @param {Api.TaskGraph_Node[]} tasks
 */
export function withChecks(tasks) {
  const nodes = tasks.map((task) => ({ ...task, checks: /** @type {Api.TaskGraph_Node[]} */ ([]) }));
  for (const task of tasks) {
    if (task.checkOf === undefined) continue;
    nodes[task.checkOf].checks.push(task);
    if (task.state === 'FAILED') Object.assign(nodes[task.checkOf], { state: task.state, upstreamFailed: false });
  }
  return select(nodes, ({ checkOf }) => checkOf === undefined);
}

/**
 * The dbt nodes with this name, or else with the text in their name, and the nearest before and after them.
 * @param {Node[]} tasks
 * @param {string} text
 * @returns {{ nodes: Node[], first?: string }} `first` is the name of the first match
 */
export function around(tasks, text) {
  const nodes = select(tasks, ({ childOf }) => !!childOf);
  const names = nodes.map((node) => ownName(node).toLowerCase());
  const wanted = text.trim().toLowerCase();
  const isExact = names.includes(wanted);
  const matches = [...names.keys()].filter((at) => (isExact ? names[at] === wanted : names[at].includes(wanted)));
  const before = nodes.map(({ needs = [] }) => needs);
  const after = nodes.map(() => /** @type {number[]} */ ([]));
  for (const [at, needs] of before.entries()) for (const need of needs) after[need].push(at);
  const shown = new Set(matches);
  for (const edges of [before, after]) {
    let added = 0;
    for (let step = matches; step.length > 0; added += step.length) {
      step = [...new Set(step.flatMap((at) => edges[at]))].filter((at) => !shown.has(at));
      if (added > 0 && added + step.length > NEIGHBOURS_MAX / 2) break;
      for (const at of step) shown.add(at);
    }
  }
  return { nodes: select(nodes, (_, at) => shown.has(at)), first: nodes[matches[0]]?.name };
}
