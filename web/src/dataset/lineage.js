// The graph of the jobs and datasets around one of them.
import { Filter, Select } from '../components/fields.js';
import { Card, Empty, loaded, Notice } from '../components/layout.js';
import { labelOf, StateIcon, toneOf } from '../components/state.js';
import { useNow } from '../components/time.js';
import { api } from '../core/api.js';
import { plural, relativeTime } from '../core/format.js';
import { html } from '../core/html.js';
import { onDatasets, useQuery } from '../core/query.js';
import { href, setParams, useLocation } from '../core/router.js';
import { labelsOf, sharedScope } from '../graph/labels.js';
import { NODE_HEIGHT } from '../graph/layout.js';
import { Canvas, useLayout } from '../graph/view.js';
import { backwardPath, needsOf } from './edges.js';

/** Fits the longest second line. */
const NODE_WIDTH_MIN = 168;

const DIRECTIONS = [
  ['', 'Both directions'],
  ['upstream', 'Upstream'],
  ['downstream', 'Downstream'],
];
const VIEWS = [
  ['jobs', 'Through jobs'],
  ['tables', 'Table to table'],
];
const DEPTHS = [['', 'Any depth'], ...[1, 2, 4, 8].map((depth) => [String(depth), plural(depth, 'step')])];

/**
 * @param {Api.LineageNode} node
 * @param {number} nowMs
 */
function detailOf({ state, time, paused, waiting }, nowMs) {
  const note = time ? relativeTime(Date.parse(time), nowMs) : paused ? 'paused' : waiting && 'pending';
  return [labelOf(state).toLowerCase() || 'no runs', note].filter(Boolean).join(' · ');
}

/** @param {{ graph: Api.LineageGraph, filter: import('../core/router.js').Params }} props */
function Drawing({ graph, filter }) {
  const { nodes = [], edges = [], truncated } = graph;
  const nowMs = useNow();
  const scope = sharedScope(nodes.flatMap(({ kind, name = '' }) => (kind === 'job' ? [] : name)));
  const labels = labelsOf(nodes.map(({ kind, name = '' }) => (kind === 'job' ? name : name.slice(scope.length))));
  const shape = needsOf(graph).map((needs, at) => ({ needs, name: labels[at] }));
  const layout = useLayout(shape, NODE_WIDTH_MIN, true);
  const inputs = nodes.map(() => '');
  for (const { source = 0, target = 0, kind = '' } of edges)
    inputs[target] +=
      `\n${{ produces: 'produced by', job: 'started by', feeds: 'built from' }[kind] ?? kind} ${nodes[source].name}`;

  /** @type {(node: Api.LineageNode, at: number) => unknown} */
  function drawNode(node, at) {
    const { kind, name = '', state } = node;
    const { x, y, width } = layout.boxes[at];
    const detail = detailOf(node, nowMs);
    const url = href(`${kind}s/${name}`, { tab: kind === 'job' && 'lineage', ...filter });
    return html`<a key="${kind} ${name}" href=${url} class="node ${kind} tone-${toneOf(state)}"
      aria-current=${at ? undefined : 'page'} transform="translate(${x} ${y})">
      <title>${kind} ${name}: ${detail}${inputs[at]}</title>
      <rect width=${width} height=${NODE_HEIGHT} rx=${kind === 'job' ? 6 : NODE_HEIGHT / 2} />
      <${StateIcon} state=${state} x="11" y="14" />
      <text x="33" y="19">${labels[at]}</text><text class="detail" x="33" y="34">${detail}</text>
    </a>`;
  }
  const draw = () => html`<path class="edges backward" d=${backwardPath(edges, layout.boxes)} />${nodes.map(drawNode)}`;
  const jobs = nodes.filter(({ kind }) => kind === 'job').length;
  const title = html`Lineage <span class="legend count">
    <span><span class="shape"></span>${plural(jobs, 'job')}</span>
    <span><span class="shape dataset"></span>${plural(nodes.length - jobs, 'dataset')}${scope && ` in ${scope.slice(0, -1)}`}</span>
  </span>`;
  const actions = html`<${Select} label="Connections" value=${graph.view} options=${VIEWS}
      onValue=${(/** @type {string} */ view) => setParams({ view })} />
    <${Filter} name="direction" label="Direction" options=${DIRECTIONS} />
    <${Filter} name="depth" label="Depth" options=${DEPTHS} />`;
  return html`<${Canvas} title=${title} actions=${actions} label="Jobs and datasets" layout=${layout}
    subject=${String(nodes.length)} notable=${0} draw=${draw}>
    ${truncated && html`<${Notice} tone="busy">Only the nearest jobs and datasets are shown. Click one to continue from it.<//>`}
  <//>`;
}

/** @param {{ kind: 'job' | 'dataset', name: string }} props */
export function Lineage({ kind, name }) {
  const { query } = useLocation();
  const filter = {
    direction: query.get('direction') ?? '',
    depth: Number(query.get('depth')),
    view: query.get('view') ?? '',
  };
  /** @type {import('../core/query.js').Query<Api.LineageGraph>} */
  const found = useQuery(api.lineage(name, { kind, ...filter, view: filter.view || 'auto' }), (change) => {
    // A graph that is still being read may contain any job.
    const names = found.data && !found.outdated && new Set(found.data.nodes?.map((node) => node.name));
    return onDatasets(change) || change.moreRuns || change.runs?.some((run) => !names || names.has(run.name));
  });
  return loaded(found, (graph) =>
    graph.edges || filter.direction || filter.view || found.outdated
      ? html`<${Drawing} graph=${graph} filter=${filter} />`
      : html`<${Card}><${Empty} title="Nothing is upstream or downstream of this ${kind}" command="produces: [orders]">
          Declare what a task produces or reads in its job file:
        <//><//>`,
  );
}
