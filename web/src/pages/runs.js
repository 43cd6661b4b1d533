import { useState } from 'preact/hooks';
import { Button } from '../components/dialog.js';
import { Filter, NamespaceFilter } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { Card, Empty, loaded, Notice, PageHeader } from '../components/layout.js';
import { RUN_COLUMNS, runHref } from '../components/runs.js';
import { labelOf, StateIcon } from '../components/state.js';
import { useSteadyRuns } from '../components/steady.js';
import { Pager, table } from '../components/table.js';
import { useNow } from '../components/time.js';
import { api } from '../core/api.js';
import { count, dateTime, plural } from '../core/format.js';
import { html, isChecked } from '../core/html.js';
import { PERIODS, periodAt } from '../core/periods.js';
import { onRuns, useQuery } from '../core/query.js';
import { href, hrefWith, useLocation } from '../core/router.js';
import { can, canonicalName } from '../core/session.js';
import { openBulk } from '../run/bulk.js';
import { useScan } from '../run/scan.js';

const STATES = /** @type {const} */ (['queued', 'running', 'succeeded', 'failed', 'cancelled']);
const CAUSES = [['', 'Any cause'], 'manual', 'schedule', 'dataset', 'backfill', 'retry'];
const WARNINGS = [
  ['', 'With or without warnings'],
  ['*', 'With a warning'],
];
const ENDS = [
  ['', 'Any time'],
  ...Object.entries(PERIODS).map(([name, { label }]) => [name, `Ended in the last ${label}`]),
];

/** The filters that only links set. */
const LINKED = {
  name: 'Job',
  queue: 'Queue',
  backfill: 'Backfill',
  startedBy: 'Started by',
  late: 'Late',
  unresolved: 'Unresolved',
  endedAfter: 'Ended from',
  endedBefore: 'Ended before',
};

const PARAMETERS = [
  'state',
  'cause',
  'search',
  'error',
  'warning',
  'namespace',
  'ended',
  'page',
  ...Object.keys(LINKED),
];

/**
 * What is wrong with the URL's filters, apart from what the server checks. Ignoring a filter would list too many runs.
 * @param {URLSearchParams} query
 */
function problemOf(query) {
  for (const [name, value] of query) {
    if (!PARAMETERS.includes(name)) return `There is no filter “${name}”. Use ${PARAMETERS.join(', ')}.`;
    if (name !== 'state' && query.getAll(name).length > 1) return `The filter “${name}” is given more than once.`;
    const allowed = { ended: Object.keys(PERIODS), late: ['true'], unresolved: ['true'] }[name];
    if (value && allowed && !allowed.includes(value)) {
      return `The filter “${name}” is “${value}”; it must be ${allowed.join(' or ')}.`;
    }
  }
  return query.get('ended') && query.get('endedAfter') ? 'Use either “ended” or “endedAfter”.' : '';
}

/**
 * @param {URLSearchParams} query without a problem
 * @param {number} nowMs
 * @returns {Api.ListRequest}
 */
function filterOf(query, nowMs) {
  /** @param {string} name */
  const text = (name) => query.get(name)?.trim() ?? '';
  const states = query.getAll('state').flatMap((state) => state.toUpperCase() || []);
  return {
    states: text('error') && !states.length ? ['FAILED'] : states,
    error: text('error'),
    warning: text('warning'),
    causes: query.getAll('cause'),
    search: text('search'),
    name: canonicalName(text('name')),
    namespace: text('namespace'),
    queue: canonicalName(text('queue')),
    backfill: text('backfill'),
    startedBy: text('startedBy'),
    late: text('late') === 'true',
    unresolved: text('unresolved') === 'true',
    endedAfter: text('ended') ? periodAt(text('ended'), nowMs).since : text('endedAfter'),
    endedBefore: text('endedBefore'),
  };
}

function Filters() {
  const { query } = useLocation();
  const linked = Object.entries(LINKED).filter(([name]) => query.get(name));
  return html`<div class="filters">
    <${Filter} name="search" label="Search by name" /><${Filter} name="error" label="Search by error" />
    ${!query.get('name') && html`<${NamespaceFilter} />`}
    <${Filter} name="cause" label="Cause" options=${CAUSES} />
    <${Filter} name="warning" label="Warnings" options=${WARNINGS} />
    ${!query.get('endedAfter') && html`<${Filter} name="ended" label="End time" options=${ENDS} />`}
    ${linked.map(([name, label]) => {
      const value = query.get(name) ?? '';
      const shown = name.startsWith('ended') && Date.parse(value) ? dateTime(value) : value;
      return html`<a class="button chip" href=${hrefWith({ [name]: null, page: null })} title="Remove this filter">
        ${['late', 'unresolved'].includes(name) ? label : `${label}: ${shown}`}<${Icon} name="close" />
      </a>`;
    })}
  </div>`;
}

/** @param {{ states: string[], counts?: Api.RunCounts, withAll: boolean }} props */
function StateFilter({ states, counts, withAll }) {
  /** @type {(label: unknown, state: string, total: number) => unknown} */
  const link = (label, state, total) =>
    html`<a href=${hrefWith({ state, page: null })}
      aria-current=${(state ? states.includes(state) : !states.length) ? 'page' : undefined}>
      ${label}${counts && html`<span class="count">${count(total)}${counts.incomplete && '+'}</span>`}
    </a>`;
  return html`<nav class="tabs" aria-label="State">
    ${withAll && link('All', '', sum(counts, []))}
    ${STATES.map((name) => {
      const state = name.toUpperCase();
      return link(html`<${StateIcon} state=${state} />${labelOf(state)}`, state, sum(counts, [state]));
    })}
  </nav>`;
}

/**
 * @param {Api.RunCounts | undefined} counts
 * @param {string[]} states empty for all
 */
const sum = (counts, states) =>
  STATES.filter((name) => !states.length || states.includes(name.toUpperCase())).reduce(
    (total, name) => total + Number(counts?.[name] ?? 0),
    0,
  );

/**
 * `outdated` rows belong to the previous filter or page, and cannot be selected. `total` is 0 until it is known.
 * @param {{ runs: Api.Run[], outdated?: boolean, filter: Api.ListRequest, total: number }} props
 */
function SelectableRuns({ runs: latest, outdated, filter, total }) {
  const [runs, steady] = useSteadyRuns(latest, `${location.search} ${outdated}`);
  const [picked, setPicked] = useState(/** @type {Map<string | undefined, Api.Run>} */ (new Map()));
  const [everything, setEverything] = useState(false);
  /** @type {(some: Api.Run[], label: string) => import('../core/html.js').Children} */
  const checkbox = (some, label) => {
    /** @param {Event} event */
    function onChange(event) {
      const next = new Map(everything ? runs.map((run) => [run.id, run]) : picked);
      for (const run of some) isChecked(event) ? next.set(run.id, run) : next.delete(run.id);
      setPicked(next);
      setEverything(false);
    }
    return html`<input type="checkbox" aria-label=${label} disabled=${outdated} onChange=${onChange}
      checked=${everything || some.every((run) => picked.has(run.id))} />`;
  };
  function clear() {
    setPicked(new Map());
    setEverything(false);
  }
  /** @param {'cancel' | 'retry'} action */
  const act = (action) => openBulk(action, { filter, runs: everything ? undefined : [...picked.values()] }, clear);
  /** @type {import('../components/table.js').Column<Api.Run>} */
  const selection = [
    html`<span class="hidden">Select</span>${checkbox(runs, 'Select this page')}`,
    (run) => checkbox([run], `Select ${run.id}`),
    'tight pick',
  ];
  const selectAll = html`<${Button} kind="link" onClick=${() => setEverything(true)}>Select all ${count(total)}<//>`;
  const [base, newer] = [...picked.keys()].sort((a = '', b = '') => Number(a.slice(1)) - Number(b.slice(1)));
  const compare = html`<a class="button" href=${runHref(newer, { tab: 'changes', base })}>Compare</a>`;
  const changes = html`<${Button} icon="retry" onClick=${() => act('retry')}>Retry…<//>
    <${Button} icon="stop" onClick=${() => act('cancel')}>Cancel…<//>`;
  const bar = html`<div class="selection row" role="group" aria-label="Selected runs">
    <strong>${everything ? `All ${count(total)}` : count(picked.size)} selected</strong>
    ${!everything && total > picked.size && can('runner') && selectAll}
    ${picked.size === 1 && !everything && html`<span class="muted">Select two to compare them</span>`}
    <div class="actions">
      ${picked.size === 2 && !everything && compare}${can('runner') && changes}
      <${Button} onClick=${clear}>Clear<//>
    </div>
  </div>`;
  return [steady(table(runs, (run) => run.id, [selection, ...RUN_COLUMNS])), picked.size > 0 && bar];
}

/**
 * Says how far a search without counts has come.
 * @param {Api.Run[]} runs
 * @param {string | undefined} nextPageToken
 * @param {boolean | undefined} scanning
 */
function progressOf(runs, nextPageToken, scanning) {
  const rest = nextPageToken ? 'Older runs have not been searched yet.' : 'No older run matches.';
  return `${plural(runs.length, 'run')} on this page. ${scanning ? 'Searching older runs…' : rest}`;
}

const CLEAR = html`<a href=${href('runs')}>Clear the filters</a>`;

/** @param {{ message: string }} props */
const BadFilter = ({ message }) => html`<${Notice} tone="bad">${message} ${CLEAR}<//>`;

/** @param {{ query: URLSearchParams }} props */
function MatchingRuns({ query }) {
  const filter = filterOf(query, useNow());
  const { states = [] } = filter;
  const request = { ...filter, pageToken: query.get('page') ?? '' };
  const scans = filter.error || filter.warning;
  const indexed = useQuery(
    scans ? null : api.listRuns(request),
    (change) => onRuns()(change) || change.topics?.includes('notes'),
  );
  const scanned = useScan(scans ? request : null);
  const list = scans ? scanned : indexed;
  // Errors, warnings, and whether a failure is unresolved, are not in the index that counts come from.
  const { unresolved, ...countable } = filter;
  const counted = useQuery(unresolved || scans ? null : api.countRuns({ ...countable, states: [] }), onRuns());
  const counts = unresolved || scans ? undefined : counted.data;
  const total = sum(counts, states);
  if (list.error?.status === 400) return html`<${BadFilter} message=${list.error.message} />`;
  const empty = query.size
    ? html`<${Empty} title="No run matches">${filter.error && 'This searches error messages, not logs. '}${CLEAR}<//>`
    : html`<${Empty} title="There are no runs yet" command="signalbox run examples/weather.sql">
        Write some <a href=${href('sql')}>SQL</a>, or run a file:
      <//>`;
  return html`<${Card}>
    <${StateFilter} states=${states} counts=${counts} withAll=${!filter.error} />
    ${loaded(list, ({ runs = [], nextPageToken, retentionWarning }) => {
      // A selection never outlives its filter.
      const rows = html`<${SelectableRuns} key=${hrefWith({ page: null })} runs=${runs} outdated=${list.outdated}
        filter=${filter} total=${counted.outdated ? 0 : total} />`;
      const summary = counts && runs.length > 0 && `${counts.incomplete ? 'At least ' : ''}${plural(total, 'run')}`;
      const progress =
        (scans || unresolved) && html`<span role="status">${progressOf(runs, nextPageToken, scanned.scanning)}</span>`;
      return html`${runs.length ? rows : !nextPageToken && empty}
        ${retentionWarning && html`<${Notice}>Warning: ${retentionWarning}<//>`}
        <${Pager} next=${!scanned.scanning && nextPageToken}>${summary || progress}<//>`;
    })}
  <//>`;
}

export function RunsPage() {
  const { query } = useLocation();
  const problem = problemOf(query);
  return html`<${PageHeader} title="Runs" /><${Filters} />
    ${problem ? html`<${BadFilter} message=${problem} />` : html`<${MatchingRuns} query=${query} />`}`;
}
