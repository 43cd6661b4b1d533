// The parts of a run's pages that show dbt nodes.
import { nameLink } from '../components/datasets.js';
import { runHref } from '../components/runs.js';
import { StateIcon, stateOf } from '../components/state.js';
import { table } from '../components/table.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { onDatasets, useQuery } from '../core/query.js';
import { href } from '../core/router.js';
import { canOn, namespaceOf } from '../core/session.js';
import { DatasetView } from '../dataset/load.js';
import { ownName } from '../graph/labels.js';

/** @param {Api.Task} task */
const hasFoundRows = ({ kind, state, message = '', bypassed }) =>
  kind === 'test' && !bypassed && (state === 'FAILED' || message.startsWith('warning:'));

/**
 * Opens a node's compiled SQL in the SQL editor.
 * @param {{ run: Api.Run, task: Api.Task }} props
 */
export const QueryLink = ({ run, task }) =>
  canOn('runner', run.name) &&
  html`<a class="button" href=${href('sql', { namespace: namespaceOf(run.name ?? ''), of: run.id, node: task.name })}>
    ${hasFoundRows(task) ? 'Query the rows' : 'Open in the SQL editor'}
  </a>`;

/** @param {{ run: Api.Run, title: string, nodes: Api.Task[] }} props */
export const NodeList = ({ run, title, nodes }) =>
  table(nodes, ({ name }) => name, [
    [
      title,
      (task) => html`<div class="row dbt-node">
        <${StateIcon} state=${stateOf(task)} labelled />
        <div><a href=${runHref(run.id, { task: task.name })}>${ownName(task)}</a><div class="muted">${task.message}</div></div>
        ${hasFoundRows(task) && html`<${QueryLink} run=${run} task=${task} />`}
      </div>`,
      'text',
    ],
  ]);

/**
 * @param {string} id
 * @param {Api.Task} task
 * @param {Api.NodeDetails} node
 */
export const nodeFacts = (id, task, { dataset }) => [
  ['Kind', task.kind],
  ['Dataset', dataset && nameLink('dataset', dataset)],
  [
    'Graph',
    html`<a href=${runHref(id, { model: ownName({ ...task, name: task.checkOf ?? task.name }) })}>Show its neighbours</a>`,
  ],
];

/** @param {{ dataset: string }} props */
export function Builds({ dataset }) {
  const { observations } = useQuery(api.getDataset(dataset), onDatasets).data ?? {};
  return observations && html`<${DatasetView} view="RowCounts" observations=${observations} />`;
}
