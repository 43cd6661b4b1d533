// Cancels or retries many runs. It changes exactly the runs that its preview lists.
import { useEffect, useRef, useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Checkbox } from '../components/fields.js';
import { loaded, Notice } from '../components/layout.js';
import { isLive, State } from '../components/state.js';
import { table } from '../components/table.js';
import { api } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { asApiError, requestIds, send, sendWithRetries } from '../core/http.js';
import { canOn } from '../core/session.js';
import { retriesSince } from './retry.js';

const RUNS_MAX = 1000;
const CONCURRENT_CALLS = 4;

/** Without `runs`, all that match the filter. @typedef {{ runs?: Api.Run[], filter: Api.ListRequest }} Selection */
/** @typedef {'cancel' | 'retry'} Action */

/** @typedef {{ kind: 'done' | 'ended' | 'failed', text: string }} Outcome */

/** @type {(action: Action, selection: Selection, onStart: () => void) => void} */
export const openBulk = (action, selection, onStart) =>
  openDialog(html`<${BulkForm} action=${action} selection=${selection} onStart=${onStart} />`);

/**
 * Stops after more runs than the limit.
 * @param {Api.ListRequest} filter
 */
async function listRuns(filter) {
  /** @type {Api.Run[]} */
  const found = [];
  let pageToken = '';
  do {
    const page = await send(api.listRuns({ ...filter, pageSize: RUNS_MAX, pageToken }));
    found.push(...(page.runs ?? []));
    pageToken = page.nextPageToken ?? '';
  } while (pageToken && found.length <= RUNS_MAX);
  return found;
}

/**
 * The selected runs in their current states.
 * @param {Action} action
 * @param {Selection} selection
 */
async function resolve(action, { runs, filter }) {
  const states = filter.states?.length ? filter.states : ['QUEUED', 'RUNNING'];
  if (!runs) return listRuns(action === 'cancel' ? { ...filter, states } : filter);
  const live = runs.some((run) => isLive(run.state)) ? await listRuns({ ...filter, states }) : [];
  /** @param {Api.Run} run */
  const current = (run) => live.find(({ id }) => id === run.id) ?? send(api.getRun(run.id ?? ''));
  return Promise.all(runs.map((run) => (isLive(run.state) ? current(run) : run)));
}

/** @typedef {Api.Run & { retriedAs?: string }} Candidate */

/**
 * Adds the id of each run's latest retry. Retrying both would do the same work twice.
 * @param {Api.Run[]} runs
 * @returns {Promise<Candidate[]>}
 */
async function withRetries(runs) {
  const oldestMs = Math.min(...runs.map((run) => Date.parse(run.createTime ?? '')));
  const retries = runs.length ? await listRuns(retriesSince(new Date(oldestMs).toISOString())) : [];
  const latest = new Map(retries.reverse().map((retry) => [retry.retryOf, retry.id]));
  return runs.map((run) => ({ ...run, retriedAs: latest.get(run.id) ?? run.repairedBy }));
}

/**
 * Why the action does not apply to a run; empty if it does.
 * @param {Action} action
 * @param {Candidate} run
 * @param {boolean} unfinished
 * @param {Api.ListRequest} filter
 */
function obstacle(action, { name, state = '', retriedAs }, unfinished, { states, late }) {
  if (!canOn('runner', name)) return 'you are not a runner';
  if (isLive(state) === (action === 'retry')) return isLive(state) ? 'it has not ended' : 'it has ended';
  if ((states?.length && !states.includes(state)) || (late && !isLive(state))) return 'it no longer matches the filter';
  if (retriedAs) return `it was retried as ${retriedAs}`;
  return unfinished && state === 'SUCCEEDED' ? 'nothing failed' : '';
}

/** @type {(id: string) => Promise<Outcome>} */
async function cancel(id) {
  const { state } = await sendWithRetries(api.cancel(id, ''));
  return isLive(state) || state === 'CANCELLED'
    ? { kind: 'done', text: 'Cancelled' }
    : { kind: 'ended', text: 'It had already ended' };
}

/** @type {(request: Api.RunRequest) => Promise<Outcome>} */
const retry = async (request) => ({ kind: 'done', text: `Started ${(await sendWithRetries(api.submit(request))).id}` });

/**
 * @param {Action} action
 * @param {Outcome[]} outcomes
 */
function summarize(action, outcomes) {
  const [done, ended, failed] = ['done', 'ended', 'failed'].map(
    (kind) => outcomes.filter((outcome) => outcome.kind === kind).length,
  );
  const first = `${plural(done, 'run')} ${action === 'cancel' ? 'cancelled' : 'retried'}`;
  return `${[first, ended && `${ended} had ended`, failed && `${failed} failed`].filter(Boolean).join(', ')}.`;
}

/** @param {{ action: Action, selection: Selection, onStart: () => void }} props */
function BulkForm({ action, selection, onStart }) {
  const [preview, setPreview] = useState(/** @type {import('../core/query.js').Query<Api.Run[]>} */ ({}));
  const [unfinished, setUnfinished] = useState(true);
  const [latest, setLatest] = useState(false);
  const [outcomes, setOutcomes] = useState(/** @type {Record<string, Outcome> | null} */ (null));
  const [withId] = useState(requestIds);
  const open = useRef(true);
  useEffect(() => {
    resolve(action, selection)
      .then((runs) => (action === 'retry' ? withRetries(runs) : runs))
      .then(
        (data) => setPreview({ data }),
        (thrown) => setPreview({ error: asApiError(thrown) }),
      );
    return () => {
      open.current = false;
    };
  }, [action, selection]);

  const runs = (preview.data ?? []).slice(0, RUNS_MAX);
  const verb = action === 'cancel' ? 'Cancel' : 'Retry';
  /** @param {Api.Run} run */
  const skipped = (run) => obstacle(action, run, unfinished, selection.filter);
  /** @param {Api.Run} run */
  const effect = (run) => outcomes?.[run.id ?? '']?.text ?? (skipped(run) ? `Skipped: ${skipped(run)}` : verb);
  const pending = runs.filter((run) => !skipped(run) && (outcomes?.[run.id ?? '']?.kind ?? 'failed') === 'failed');

  async function submit() {
    // The selection ends here, so that closing the dialog half-way cannot lead to a second retry of a run.
    onStart();
    setOutcomes({ ...outcomes });
    // Retries keep their original order. Cancelling the newest first stops queued runs from taking freed slots.
    const ids = pending.map(({ id = '' }) => id).sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)));
    if (action === 'cancel') ids.reverse();
    async function work() {
      for (let id = ids.shift(); id && open.current; id = ids.shift()) {
        const retryOptions = { latest: latest && runs.some((run) => run.id === id && run.jobVersion) };
        const outcome = await (action === 'cancel'
          ? cancel(id)
          : retry(withId({ retry: id, unfinished, retryOptions }))
        ).catch((thrown) => /** @type {Outcome} */ ({ kind: 'failed', text: `Failed: ${asApiError(thrown).message}` }));
        const entry = { [id]: outcome };
        setOutcomes((all) => ({ ...all, ...entry }));
      }
    }
    await Promise.all(Array.from({ length: action === 'cancel' ? CONCURRENT_CALLS : 1 }, work));
    return false;
  }

  const scope = html`<${Checkbox} checked=${unfinished} onValue=${setUnfinished}>
    Run only the tasks that did not succeed
  <//>
  <${Checkbox} checked=${latest} onValue=${setLatest}>Use the current version of registered jobs<//>`;
  const limit = html`<${Notice}>Too many runs are selected. This affects only the ${count(RUNS_MAX)} below.<//>`;
  return html`<${DialogForm} title="${verb} runs" danger=${action === 'cancel'} onSubmit=${submit}
    action=${pending.length > 0 && `${verb} ${plural(pending.length, 'run')}`}>
    ${action === 'retry' && !outcomes && scope}${(preview.data?.length ?? 0) > RUNS_MAX && limit}
    <p role="status">
      ${outcomes && summarize(action, Object.values(outcomes))}
      ${outcomes && pending.length > 0 && ' Closing this dialog leaves the remaining runs unchanged.'}
      ${preview.data && !outcomes && !pending.length && `There is no run to ${action} in the selection.`}
    </p>
    ${loaded(
      preview,
      () =>
        runs.length > 0 &&
        table(runs, (run) => run.id, [
          ['Run', (run) => html`${run.name} <span class="id">${run.id}</span>`, 'text'],
          ['State', (run) => html`<${State} state=${run.state} />`, 'state-cell'],
          ['Effect', effect, 'text'],
        ]),
    )}
  <//>`;
}
