import { useLayoutEffect } from 'preact/hooks';
import { Button, confirmChange, openDialog } from '../components/dialog.js';
import { Card, Empty, Facts, FullName, loaded, Notice, PageHeader, Tabs } from '../components/layout.js';
import { lazy } from '../components/lazy.js';
import { RunTags, runHref } from '../components/runs.js';
import { isLive, labelOf, State } from '../components/state.js';
import { Elapsed, Time } from '../components/time.js';
import { api } from '../core/api.js';
import { dateTime } from '../core/format.js';
import { html } from '../core/html.js';
import { sendWithRetries } from '../core/http.js';
import { onDatasets, onRun, onRuns, useQuery } from '../core/query.js';
import { href, navigate, useLocation } from '../core/router.js';
import { canOn } from '../core/session.js';
import { DismissButton } from './dismiss.js';
import { Definition, Files, hasArtifacts } from './files.js';
import { useFresh } from './fresh.js';
import { NoteForm, Notes } from './notes.js';
import { openRetryForm, retriesSince } from './retry.js';
import { Summary } from './summary.js';
import { Tasks } from './tasks.js';
import { Timeline } from './timeline.js';

const Compare = lazy(async () => {
  const { Compare } = await import('./compare.js');
  return Compare;
});

const RunLog = lazy(async () => {
  const { RunLog } = await import('../log/run-view.js');
  return RunLog;
});

const TABS = {
  summary: 'Summary',
  tasks: 'Tasks and logs',
  log: 'Run log',
  timeline: 'Timeline',
  files: 'Files',
  changes: 'Compare',
  definition: 'Definition',
};

/** @param {{ run: Api.Run }} props */
function Actions({ run }) {
  const { id = '', name } = run;
  const cancel = () =>
    confirmChange({
      title: `Cancel ${id}`,
      action: 'Cancel the run',
      danger: true,
      text: `This stops the running tasks of ${name}. Cleanup tasks still run.`,
      onSubmit: () => sendWithRetries(api.cancel(id, '')),
    });
  if (!canOn('runner', name)) return null;
  const addNote = () => openDialog(html`<${NoteForm} run=${run} />`);
  const control = isLive(run.state)
    ? html`<${Button} icon="stop" onClick=${cancel}>Cancel…<//>`
    : html`<${Button} icon="retry" kind=${run.state === 'FAILED' ? 'primary' : ''}
        onClick=${() => openRetryForm(run)}>Retry…<//>`;
  return html`<${Button} icon="plus" onClick=${addNote}>Add note…<//>
    ${run.unresolved && html`<${DismissButton} run=${run} />`}${control}`;
}

/** @param {{ run: Api.Run }} props */
function Header({ run }) {
  const jobUrl = run.jobVersion ? href(`jobs/${run.name}`) : href('runs', { name: run.name });
  const backfill =
    run.backfill && html`<a href=${href('runs', { backfill: run.backfill })}>backfill ${run.backfill}</a>`;
  const retry = run.retryOf && html`<a href=${runHref(run.retryOf)}>retry of ${run.retryOf}</a> ${run.retryNote}`;
  const begin = run.startTime ?? run.createTime;
  const facts = [
    [
      run.startTime ? 'Started' : 'Created',
      html`${dateTime(begin)} <span class="muted">(<${Time} time=${begin} />)</span>`,
    ],
    ['Ended', dateTime(run.endTime).replace(dateTime(begin).slice(0, 11), '')],
    ['Duration', run.startTime && html`<${Elapsed} span=${run} />`],
    ['Cause', retry || backfill || run.cause],
    ['Started by', run.startedBy],
    ['Scheduled for', dateTime(run.scheduledTime)],
    [
      'Version',
      run.jobVersion &&
        html`<a href=${href(`jobs/${run.name}`, { tab: 'versions', version: run.jobVersion })}>${run.jobVersion}</a>`,
    ],
    ['Commit', run.commit && html`<code title=${run.commit}>${run.commit.slice(0, 10)}</code>`],
    ['Queue', html`<a href=${href('runs', { queue: run.queue })}>${run.queue}</a>`],
  ];
  return html`<${PageHeader} title="${run.name} ${run.id}" actions=${html`<${Actions} run=${run} />`}
    heading=${html`<a href=${jobUrl}><${FullName} name=${run.name} /></a> <span class="id">${run.id}</span>`}
    badges=${html`<${State} pill state=${run.state} /><${RunTags} run=${run} />`}><${Facts} items=${facts} /><//>`;
}

/**
 * Says that a run is only part of the work, or that somebody has already retried it.
 * @param {{ run: Api.Run }} props
 */
function RetryNotices({ run }) {
  const unsuccessful = run.endTime && (run.state !== 'SUCCEEDED' || run.partial);
  const later = useQuery(
    unsuccessful ? api.listRuns(retriesSince(run.createTime, run.name)) : null,
    onRuns(({ name }) => name === run.name),
  );
  const retries = (later.data?.runs ?? [])
    .filter(({ retryOf }) => retryOf === run.id)
    .reverse()
    .map(({ id, state, partial }, at) => {
      const outcome = `${partial ? 'partial, ' : ''}${labelOf(state).toLowerCase()}`;
      return html`${at > 0 && ', '}<a href=${runHref(id)}>${id}</a> (${outcome})`;
    });
  const partial = run.retryOf
    ? html`This retry leaves out tasks of <a href=${runHref(run.retryOf)}>${run.retryOf}</a> that have not succeeded or are out of date.`
    : 'This run has only some tasks of its job.';
  const repair = html`This run was repaired by <a href=${runHref(run.repairedBy)}>${run.repairedBy}</a>.`;
  const newer = `The job now has version ${run.newerVersion}. A retry can use it.`;
  const release = (/** @type {string} */ task) =>
    html`<${Notice}>The teardown <a href=${runHref(run.id, { task })}>${task}</a> has not released this run's resources. Retry only that task.<//>`;
  return html`${run.partial && html`<${Notice}>${partial}<//>`}
    ${run.unreleased?.map(release)}${run.warningDetails?.map((each) => drawWarning(run.id, each))}
    ${run.repairedBy ? html`<${Notice} tone="ok">${repair}<//>` : run.newerVersion && html`<${Notice} tone="busy">${newer}<//>`}
    ${retries.length > 0 && html`<${Notice} tone="busy">This run was retried as ${retries}.<//>`}`;
}

/**
 * @param {string | undefined} id the run's
 * @param {Api.RunWarning} warning
 */
function drawWarning(id, { code, task, message, remedy = '', more }) {
  // The remedy is Markdown with code spans, and with links that only work in the manual.
  const advice = remedy
    .replace(/\[(.*?)]\(.*?\)/g, '$1')
    .split('`')
    .map((text, at) => (at % 2 ? html`<code>${text}</code>` : text));
  const where = task && html`task <a href=${runHref(id, { task })}>${task}</a>: `;
  const others = html`<a href=${href('runs', { warning: code })} title="List the runs with this warning">${code}</a>`;
  return html`<${Notice}>Warning: ${where}${message}${more ? ` (and ${more} more)` : ''} [${others}]
    ${remedy && html`<div>What to do: ${advice}.</div>`}<//>`;
}

/** @param {{ id: string }} props */
export function RunPage({ id }) {
  const { query } = useLocation();
  // A run that waits for approval gets a warning when its inputs change.
  /** @type {import('../core/query.js').Query<Api.RunSummary>} */
  const summary = useQuery(
    api.summary(id),
    (change) =>
      onRun(id)(change) || change.topics?.includes('notes') || (summary.data?.approvals && onDatasets(change)),
  );
  const tab = Object.keys(TABS).find((name) => name === query.get('tab')) ?? (query.has('task') ? 'tasks' : 'summary');
  // A job's name stands for its latest run.
  const actualId = summary.data?.run?.id ?? id;
  const fresh = useFresh(summary);
  useLayoutEffect(() => {
    if (fresh && actualId !== id) navigate(runHref(actualId) + location.search, true);
  }, [fresh, actualId, id]);
  if (actualId !== id) return loaded({ error: summary.error }, () => null);
  if (summary.error && [404, 410].includes(summary.error.status)) {
    return html`<${PageHeader} title="Run not found" />
      <${Card}><${Empty} title=${summary.error.message}><a href=${href('runs')}>Show all runs</a><//><//>`;
  }
  return loaded(summary, (data) => {
    const { run = {} } = data;
    const tabs = Object.entries(TABS)
      .filter(([name]) => name !== 'files' || hasArtifacts(data) || data.hasAssets)
      .map(([name, label]) => [label, runHref(run.id, { tab: name === 'summary' ? '' : name }), name === tab]);
    const view = {
      summary: Summary,
      tasks: Tasks,
      log: RunLog,
      timeline: Timeline,
      files: Files,
      changes: Compare,
      definition: Definition,
    }[tab];
    return html`<${Header} run=${run} /><${RetryNotices} run=${run} />
      <${Tabs} label="Run" items=${tabs} />
      ${tab === 'summary' && run.noteCount && html`<${Notes} run=${run} />`}
      <${view} run=${run} summary=${data} />`;
  });
}
