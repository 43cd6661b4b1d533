// What tasks have found out about a dataset: check results, row counts and columns.
import { Card } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { State, toneOf } from '../components/state.js';
import { table } from '../components/table.js';
import { Time } from '../components/time.js';
import { count, dateTime, duration } from '../core/format.js';
import { html } from '../core/html.js';
import { NONE } from './parts.js';
import { windowText } from './window.js';

const ROW_COUNTS_LISTED_MAX = 10;

/** @typedef {Api.CheckResult & { observation: Api.DatasetObservation }} Result */

/**
 * The results of each check, the newest first.
 * @param {Api.DatasetObservation[]} observations the newest first
 * @returns {Result[][]}
 */
function resultsByCheck(observations) {
  /** @type {Map<string | undefined, Result[]>} */
  const byName = new Map();
  for (const observation of observations) {
    for (const check of observation.checks ?? []) {
      byName.set(check.name, [...(byName.get(check.name) ?? []), { ...check, observation }]);
    }
  }
  return [...byName.values()];
}

/** @param {Result} result */
function mark({ state = '', message, observation: { run, time } }) {
  const label = [`${dateTime(time)}: ${state.toLowerCase()}`, message].filter(Boolean).join(', ');
  const classes = `day tone-${toneOf(state)}`;
  return run
    ? html`<a class=${classes} href=${runHref(run)} title=${label} aria-label=${label}></a>`
    : html`<span class=${classes} title=${label}></span>`;
}

/** @param {{ observations: Api.DatasetObservation[] }} props */
export function Checks({ observations }) {
  const checks = resultsByCheck(observations);
  if (!checks.length) return null;
  return html`<${Card} title="Checks">
    ${table(checks, ([latest]) => latest.name, [
      [
        'Check',
        ([{ name, message }]) => html`<span class="name">${name}</span><div class="note">${message}</div>`,
        'text',
      ],
      [
        'Latest result',
        ([{ state, observation }]) =>
          html`<${State} state=${state} /><div class="note"><${Time} time=${observation.time} /></div>`,
      ],
      ['History', (results) => html`<div class="results">${[...results].reverse().map(mark)}</div>`, 'wide'],
    ])}
  <//>`;
}

/** @param {{ observations: Api.DatasetObservation[] }} props */
export function RowCounts({ observations }) {
  const counted = observations.filter(
    ({ rows, rowsWritten, durationMs }) => (rows ?? rowsWritten ?? durationMs) !== undefined,
  );
  if (!counted.length) return null;
  return html`<${Card} title="Row counts">
    ${table(counted.slice(0, ROW_COUNTS_LISTED_MAX), (each) => String(observations.indexOf(each)), [
      ['Time', ({ time }) => html`<${Time} time=${time} />`],
      ['Window', (each) => windowText(each) || NONE, 'wide'],
      ['Rows', ({ rows }) => (rows === undefined ? NONE : count(rows))],
      ['Written', ({ rowsWritten }) => (rowsWritten === undefined ? NONE : count(rowsWritten))],
      ['Duration', ({ durationMs }) => (durationMs === undefined ? NONE : duration(Number(durationMs)))],
      ['Run', ({ run }) => (run ? html`<a href=${runHref(run)}>${run}</a>` : NONE), 'wide'],
    ])}
  <//>`;
}

/** @param {{ columns: Api.DatasetColumn[] }} props */
export const Columns = ({ columns }) =>
  html`<${Card} title=${html`Columns <span class="count">${columns.length}</span>`}>
    ${table(columns, ({ name }) => name, [
      ['Name', ({ name }) => html`<span class="mono">${name}</span>`, 'text'],
      ['Type', ({ type }) => type || NONE, 'text'],
    ])}
  <//>`;
