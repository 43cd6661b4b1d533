// Runs in lists and as bars.
import { dateTime, duration, elapsedMs, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { href } from '../core/router.js';
import { FullName, Tag } from './layout.js';
import { labelOf, State, StateIcon, toneOf } from './state.js';
import { useSteadyRuns } from './steady.js';
import { Elapsed, Time, useNow } from './time.js';

const BARS = 30;

/**
 * @param {string | undefined} id
 * @param {import('../core/router.js').Params} [params]
 */
export const runHref = (id, params) => href(`runs/${id}`, params);

/** @param {{ run: Api.Run }} props */
export const RunTags = ({ run }) =>
  [
    ['warn', run.late && 'Late'],
    ['warn', run.partial && 'Partial'],
    ['warn', run.warningCodes?.length ? 'Warning' : false],
    ['warn', run.unreleased && 'Resources not released'],
    ['ok', run.repairedBy && `Repaired by ${run.repairedBy}`],
    ['idle', run.supersededBy && `Superseded by ${run.supersededBy}`],
    ['busy', run.noteCount && plural(run.noteCount, 'note')],
  ].map(([tone, text]) => text && html`<${Tag} tone=${tone}>${text}<//>`);

/** @param {Api.Run} run */
const nameOf = (run) => html`<${FullName} name=${run.name} /> <span class="id">${run.id}</span>`;

/** @type {import('./table.js').Column<Api.Run>[]} */
export const RUN_COLUMNS = [
  ['State', (run) => html`<${State} state=${run.state} />`, 'tight state-cell'],
  [
    'Run',
    (run) =>
      html`<a class="name" href=${runHref(run.id)}>${nameOf(run)}</a>
        <${RunTags} run=${run} />
        ${
          run.matchedError
            ? html`<div class="note matched-error">${run.matchedError}</div>`
            : run.message && html`<div class="note" title=${run.message}>${run.message}</div>`
        }`,
    'grow',
  ],
  ['Cause', (run) => html`${run.cause}${run.startedBy && html`<div class="note">${run.startedBy}</div>`}`, 'wide'],
  ['Scheduled for', (run) => dateTime(run.scheduledTime).replace(/:00$/, ''), 'wide'],
  ['Created', (run) => html`<${Time} time=${run.createTime} />`, 'number'],
  ['Duration', (run) => html`<${Elapsed} span=${run} />`, 'number wide'],
];

/** @param {{ runs: Api.Run[] }} props */
export function RunList({ runs: latest }) {
  const [runs, steady] = useSteadyRuns(latest);
  return steady(html`<ul class="run-list">
    ${runs.map(
      (run) => html`<li key=${run.id}><a href=${runHref(run.id)}>
        <${StateIcon} state=${run.state} labelled />
        <span class="text">
          <span class="name">${nameOf(run)}</span> <${RunTags} run=${run} />
          ${run.message && html`<span class="note">${run.message}</span>`}
        </span>
        <span class="muted when">
          ${run.state === 'RUNNING' && html`<${Elapsed} span=${run} />`}
          ${run.state !== 'RUNNING' && html`<${Time} time=${run.endTime ?? run.createTime} />`}
        </span>
      </a></li>`,
    )}
  </ul>`);
}

/**
 * @param {Api.Run} run
 * @param {number} nowMs
 */
export function describeRun(run, nowMs) {
  const ms = elapsedMs(run, nowMs);
  return `${run.id}: ${labelOf(run.state)}${run.partial ? ' (partial)' : ''}${ms === undefined ? '' : `, ${duration(ms)}`}`;
}

/**
 * The latest runs, oldest first. Height is duration; the pattern and colour are the state.
 * @param {{ runs: Api.Run[] }} props newest first
 */
export function RunBars({ runs }) {
  const nowMs = useNow();
  const longestMs = Math.max(1, ...runs.map((run) => elapsedMs(run, nowMs) ?? 0));
  const failed = runs.filter((run) => run.state === 'FAILED').length;
  return html`<span class="hidden">${plural(runs.length, 'run')}, ${failed} failed</span>
    <div class="run-bars" aria-hidden="true">
      ${Array.from({ length: BARS }, (_, at) => {
        const run = runs[BARS - 1 - at];
        if (!run) return html`<span></span>`;
        const height = `${25 + (75 * (elapsedMs(run, nowMs) ?? 0)) / longestMs}%`;
        return html`<a href=${runHref(run.id)} tabindex="-1" title=${describeRun(run, nowMs)}>
          <span class="bar tone-${toneOf(run.state)}" style=${{ height }}></span>
        </a>`;
      })}
    </div>`;
}
