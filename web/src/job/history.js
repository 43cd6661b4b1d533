// A job's runs side by side: their durations above a grid of tasks and runs.
import { Card, Empty, loaded } from '../components/layout.js';
import { describeRun, RUN_COLUMNS, runHref } from '../components/runs.js';
import { labelOf, State, StateIcon, stateOf, toneOf } from '../components/state.js';
import { table, usePages } from '../components/table.js';
import { useNow } from '../components/time.js';
import { api } from '../core/api.js';
import { dateTime, duration, elapsedMs, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { onRuns, useQuery } from '../core/query.js';
import { href, hrefWith, useLocation } from '../core/router.js';
import { labelsOf, titleOf } from '../graph/labels.js';
import { UsageCharts } from './usage.js';

const COLUMNS = 30;
const DATE_EVERY_COLUMNS = 4;
const RUNS_LISTED = 5;
const ROWS_SHOWN = 12;

/**
 * The rows that fit a screen, in the job's order. Those with the latest failures are chosen first.
 * @param {Api.TaskGrid_Row[]} rows
 */
function notableRows(rows) {
  /** @param {Api.TaskGrid_Row} row */
  const rank = ({ cells = [] }) => cells.findIndex((cell) => stateOf(cell) === 'FAILED') + 1 || COLUMNS + 1;
  const chosen = new Set([...rows].sort((a, b) => rank(a) - rank(b)).slice(0, ROWS_SHOWN));
  return rows.filter((row) => chosen.has(row));
}

/**
 * @param {Api.Run} run
 * @param {string | undefined} task
 * @param {Api.TaskGrid_Cell} cell
 */
function drawCell(run, task, cell) {
  if (!cell.state) return html`<td></td>`;
  const tries = (cell.attempts ?? 0) > 1 ? `, ${plural(cell.attempts, 'attempt')}` : '';
  const took = cell.durationMs ? `, ${duration(Number(cell.durationMs))}` : '';
  const label = `${task} in ${run.id}: ${labelOf(stateOf(cell))}${took}${tries}`;
  return html`<td><a class=${tries ? 'retried' : ''} href=${runHref(run.id, { task: cell.task || task })}
    title=${label} aria-label=${label} tabindex="-1">
    <${StateIcon} state=${stateOf(cell)} />
  </a></td>`;
}

/** @param {HTMLElement | null} element */
function showNewest(element) {
  // Empty columns follow the newest run until the grid is full.
  const newest = [...(element?.querySelectorAll('thead th') ?? [])].at(-1)?.getBoundingClientRect();
  if (element && newest) element.scrollBy(newest.right + newest.width - element.getBoundingClientRect().right, 0);
}

/** @param {{ runs: Api.Run[], rows: Api.TaskGrid_Row[] }} props newest run first */
function Grid({ runs, rows }) {
  const nowMs = useNow();
  const durations = runs.map((run) => elapsedMs(run, nowMs) ?? 0);
  const labels = labelsOf(rows.map(({ task, label }) => titleOf({ name: task, label })));
  const longestMs = Math.max(1, ...durations);
  const successes = durations.filter((_, at) => runs[at].state === 'SUCCEEDED').sort((a, b) => a - b);
  const medianMs = successes[successes.length >> 1];
  const columns = Array.from({ length: COLUMNS }, (_, at) => runs.length - 1 - at);
  return html`<div class="grid" tabindex="0" ref=${showNewest}>
    <table style=${{ '--median': medianMs ? `${(100 * medianMs) / longestMs}%` : '-1px' }}>
    <thead><tr>
      <th scope="col">Duration<small>longest ${duration(longestMs)}</small>
        ${medianMs !== undefined && html`<small>median success ${duration(medianMs)}</small>`}
      </th>
      ${columns.map((at) => {
        const run = runs[at];
        if (!run) return html`<td></td>`;
        const time = dateTime(run.scheduledTime ?? run.createTime);
        const label = `${describeRun(run, nowMs)}, ${run.scheduledTime ? 'scheduled for' : 'created'} ${time}`;
        const column = runs.length - 1 - at;
        const dated = column % DATE_EVERY_COLUMNS === 0 && column + DATE_EVERY_COLUMNS <= COLUMNS;
        const tick = dated ? time.slice(5, 16) : undefined;
        const height = `${(100 * durations[at]) / longestMs}%`;
        return html`<th scope="col" data-tick=${tick}><a href=${runHref(run.id)} title=${label}>
          <span class="hidden">${label}</span>
          <span class="bar tone-${toneOf(run.state)}" style=${{ height }}></span>
        </a></th>`;
      })}
    </tr></thead>
    <tbody>
      ${rows.map(
        ({ task, label, cells = [] }, row) => html`<tr key=${task}>
        <th scope="row" title=${titleOf({ name: task, label })}>${labels[row]}</th>${columns.map((at) => drawCell(runs[at], task, cells[at] ?? {}))}
      </tr>`,
      )}
    </tbody>
  </table></div>`;
}

/** @param {{ rows: Api.TaskGrid_Row[] }} props */
function Legend({ rows }) {
  const cells = rows.flatMap((row) => row.cells ?? []);
  const states = [...new Set(cells.map(stateOf))].filter(Boolean).sort();
  return html`<div class="card-footer legend">
    ${states.map((state) => html`<${State} state=${state} />`)}
    ${cells.some((cell) => (cell.attempts ?? 0) > 1) && html`<span class="retried">Retried</span>`}
  </div>`;
}

/** @param {{ job: Api.KeptJob }} props */
export function History({ job: { name = '' } }) {
  const before = useLocation().query.get('before') ?? '';
  const allRows = useLocation().query.get('tasks') === 'all';
  const pages = usePages();
  const query = useQuery(
    api.grid({ name, before, pageToken: pages.token }),
    onRuns((run) => run.name === name),
  );
  return loaded(query, ({ runs = [], rows = [], olderRuns, nextPageToken }) => {
    /** @type {(label: string, id?: string) => unknown} */
    const link = (label, id) =>
      html`<a class="button" href=${hrefWith({ before: id })} onClick=${pages.reset}>${label}</a>`;
    if (!runs.length) {
      const never = html`<${Empty} title="This job has no recent runs" command="signalbox run ${name}">
        Use the Start button, or run:
      <//>`;
      const none = html`<${Empty} title="There are no older runs">${link('Latest')}<//>`;
      return html`<${Card}>${before ? none : never}<//>`;
    }
    const title = html`Tasks by run <span class="count">${runs.at(-1)?.id} to ${runs[0].id}</span>`;
    const toggle =
      rows.length > ROWS_SHOWN &&
      html`${!allRows && html`<span class="muted">${ROWS_SHOWN} of ${rows.length} tasks, preferring failed ones</span>`}
        <a class="button" href=${hrefWith({ tasks: !allRows && 'all' })}>Show ${allRows ? 'fewer' : 'all'}</a>`;
    const actions = [toggle, olderRuns && link('Older', runs.at(-1)?.id), before && link('Latest')];
    const buttons = pages.buttons(nextPageToken);
    return html`<${Card} title=${title} actions=${actions}>
        <${Grid} runs=${runs} rows=${allRows ? rows : notableRows(rows)} /><${Legend} rows=${rows} />
        ${buttons && html`<div class="card-footer row"><span class="muted">More tasks</span>${buttons}</div>`}
      <//>
      <${UsageCharts} runs=${runs} />
      <${Card} title="Runs" actions=${html`<a href=${href('runs', { name })}>View all</a>`}>
        ${table(runs.slice(0, RUNS_LISTED), (run) => run.id, RUN_COLUMNS)}
      <//>`;
  });
}
