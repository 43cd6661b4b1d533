// Cancels or retries many runs. It changes exactly the runs that its preview lists.
import { useEffect, useState } from 'preact/hooks';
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

const RUNS_MAX = 1000;
const CONCURRENT_CALLS = 4;

/** @typedef {{ runs?: Api.Run[], filter?: Api.ListRequest }} Selection */
/** @typedef {'cancel' | 'retry'} Action */

/** @type {(action: Action, selection: Selection, onDone: () => void) => void} */
export const openBulk = (action, selection, onDone) =>
  openDialog(html`<${BulkForm} action=${action} selection=${selection} onDone=${onDone} />`);

/**
 * Reads one run more than the limit, to know whether the selection exceeds it.
 * @param {Action} action
 * @param {Selection} selection
 */
async function resolve(action, { runs, filter }) {
  if (runs) return runs;
  const states = filter?.states?.length || action === 'retry' ? filter?.states : ['QUEUED', 'RUNNING'];
  /** @type {Api.Run[]} */
  const found = [];
  let pageToken = '';
  do {
    const page = await send(api.listRuns({ ...filter, states, pageSize: RUNS_MAX, pageToken }));
    found.push(...(page.runs ?? []));
    pageToken = page.nextPageToken ?? '';
  } while (pageToken && found.length <= RUNS_MAX);
  return found;
}

/**
 * Why the action does not apply to a run; empty if it does.
 * @param {Action} action
 * @param {Api.Run} run
 * @param {boolean} unfinished
 */
function obstacle(action, run, unfinished) {
  if (!canOn('runner', run.name)) return 'Skipped: you are not a runner';
  if (action === 'cancel') return isLive(run.state) ? '' : 'Skipped: it has ended';
  if (isLive(run.state)) return 'Skipped: it has not ended';
  return unfinished && run.state === 'SUCCEEDED' ? 'Skipped: nothing failed' : '';
}

/** @param {{ action: Action, selection: Selection, onDone: () => void }} props */
function BulkForm({ action, selection, onDone }) {
  const [preview, setPreview] = useState(/** @type {import('../core/query.js').Query<Api.Run[]>} */ ({}));
  const [unfinished, setUnfinished] = useState(true);
  const [outcomes, setOutcomes] = useState(/** @type {Record<string, { ok: boolean, text: string }>} */ ({}));
  const [withId] = useState(requestIds);
  useEffect(() => {
    resolve(action, selection).then(
      (data) => setPreview({ data }),
      (thrown) => setPreview({ error: asApiError(thrown) }),
    );
  }, [action, selection]);

  const runs = (preview.data ?? []).slice(0, RUNS_MAX);
  const pending = runs.filter((run) => !obstacle(action, run, unfinished) && !outcomes[run.id ?? '']?.ok);
  const done = Object.values(outcomes).filter((outcome) => outcome.ok).length;
  const failed = Object.keys(outcomes).length - done;
  const verb = action === 'cancel' ? 'Cancel' : 'Retry';

  /** @param {string} id */
  async function apply(id) {
    if (action === 'retry')
      return `Started ${(await sendWithRetries(api.submit(withId({ retry: id, unfinished })))).id}`;
    const { state } = await sendWithRetries(api.cancel(id, ''));
    return isLive(state) || state === 'CANCELLED' ? 'Cancelled' : 'It had already ended';
  }
  async function submit() {
    // Retries keep their original order. Cancelling the newest first stops queued runs from taking freed slots.
    const ids = pending.map(({ id = '' }) => id).sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)));
    if (action === 'cancel') ids.reverse();
    async function work() {
      for (let id = ids.shift(); id; id = ids.shift()) {
        const outcome = await apply(id).then(
          (text) => ({ ok: true, text }),
          (thrown) => ({ ok: false, text: `Failed: ${asApiError(thrown).message}` }),
        );
        const entry = { [id]: outcome };
        setOutcomes((all) => ({ ...all, ...entry }));
      }
    }
    await Promise.all(Array.from({ length: action === 'cancel' ? CONCURRENT_CALLS : 1 }, work));
    onDone();
    return false;
  }

  return html`<${DialogForm} title="${verb} runs" danger=${action === 'cancel'} onSubmit=${submit}
    action=${pending.length > 0 && `${verb} ${plural(pending.length, 'run')}`}>
    ${action === 'retry' && !done && html`<${Checkbox} checked=${unfinished} onValue=${setUnfinished}>Run only the tasks that did not succeed<//>`}
    ${(preview.data?.length ?? 0) > RUNS_MAX && html`<${Notice}>More runs are selected than the limit. This affects only the ${count(RUNS_MAX)} below.<//>`}
    <p role="status">
      ${done + failed > 0 && `${plural(done, 'run')} ${action === 'cancel' ? 'cancelled' : 'retried'}${failed ? `, ${failed} failed` : ''}.`}
      ${preview.data && !done && !pending.length && `There is no run to ${action} in the selection.`}
    </p>
    ${loaded(
      preview,
      () =>
        runs.length > 0 &&
        table(runs, (run) => run.id, [
          ['Run', (run) => html`${run.name} <span class="id">${run.id}</span>`, 'text'],
          ['State', (run) => html`<${State} state=${run.state} />`, 'state-cell'],
          ['Effect', (run) => outcomes[run.id ?? '']?.text ?? (obstacle(action, run, unfinished) || verb), 'text'],
        ]),
    )}
  <//>`;
}
