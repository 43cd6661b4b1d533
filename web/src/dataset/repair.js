// The repair form. It shows a dry run first, and afterwards the backfills that it has started.
import { useEffect, useState } from 'preact/hooks';
import { DialogForm } from '../components/dialog.js';
import { Checkbox } from '../components/fields.js';
import { loaded, Notice } from '../components/layout.js';
import { table } from '../components/table.js';
import { api } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { asApiError, requestIds, send, sendWithRetries } from '../core/http.js';
import { href } from '../core/router.js';
import { NONE } from './parts.js';
import { windowText } from './window.js';

/** @param {Api.RepairStep[]} steps */
const runsOf = (steps) => steps.reduce((sum, { runCount = 0 }) => sum + runCount, 0);

/** @param {Api.RepairStep[]} steps */
const notesOf = (steps) =>
  steps.flatMap(({ job, notes = [] }) => notes.map((note) => html`<${Notice}>${job} ${note}<//>`));

/** @param {{ steps: Api.RepairStep[] }} props */
function Plan({ steps }) {
  const total = runsOf(steps);
  if (!total) {
    return html`<p role="status">
      <strong>This would start no run.</strong> A repair leaves out runs that a backfill will start, days before a job's
      first window, and data that another system writes.
    </p>${notesOf(steps)}`;
  }
  const rows = steps.flatMap(({ job, runs = [] }) => runs.map((run) => ({ job, ...run })));
  const jobs = steps.flatMap(({ job, runCount }) => (runCount ? `${count(runCount)} of ${job}` : []));
  return html`<p role="status">
      <strong>This would start ${plural(total, 'run')}</strong>: ${jobs.join(', ')}.
      ${rows.length < total && ` Only ${count(rows.length)} are listed.`}
    </p>
    ${notesOf(steps)}
    ${table(rows, ({ job, key, windowStart }) => `${job} ${windowStart} ${key}`, [
      ['Job', ({ job, key }) => html`${job}${key && html`<div><span class="muted">key</span> ${key}</div>`}`, 'text'],
      ['Window', (run) => windowText(run) || NONE, 'text'],
      ['Reason', ({ reason }) => reason?.toLowerCase()],
    ])}`;
}

/** @param {{ steps: Api.RepairStep[] }} props */
function Started({ steps }) {
  const lines = steps
    .filter(({ backfill }) => backfill)
    .map(
      ({ job, backfill }) =>
        html`<p>Started <a href=${href(`jobs/${job}`, { tab: 'schedule' })}>backfill ${backfill} of ${job}</a>.</p>`,
    );
  return html`<div role="status">${lines.length ? lines : 'There was nothing left to start.'}</div>${notesOf(steps)}`;
}

/**
 * @param {{ kind: 'job' | 'dataset', name: string, scope?: Api.RepairRequest, range?: string }} props `range` names the
 *   days of the scope
 */
export function RepairForm({ kind, name, scope, range }) {
  const [plan, setPlan] = useState(/** @type {import('../core/query.js').Query<Api.RepairResponse>} */ ({}));
  const [started, setStarted] = useState(/** @type {Api.RepairResponse | null} */ (null));
  const [exclude, setExclude] = useState(/** @type {string[]} */ ([]));
  const [withId] = useState(requestIds);
  // A query would offer an earlier plan from its cache.
  useEffect(() => {
    send(api.repair(kind, name, { ...scope, exclude, dryRun: true })).then(
      (data) => setPlan({ data }),
      (thrown) => setPlan({ error: asApiError(thrown) }),
    );
  }, [kind, name, scope, exclude]);
  async function submit() {
    setStarted(await sendWithRetries(api.repair(kind, name, withId({ ...scope, exclude }))));
    // The focused button is about to disappear.
    /** @type {HTMLElement | null} */ (document.querySelector('.dialog-footer button'))?.focus();
    return false;
  }
  const total = runsOf(plan.data?.steps ?? []);
  const action = total > 0 && !started && `Start ${plural(total, 'run')}`;
  const jobs = (plan.data?.steps ?? []).flatMap(({ job = '', runCount }) =>
    runCount || exclude.includes(job) ? job : [],
  );
  const choices = jobs.map(
    (job) =>
      html`<${Checkbox} key=${job} checked=${!exclude.includes(job)}
        onValue=${(/** @type {boolean} */ on) => setExclude(on ? exclude.filter((each) => each !== job) : [...exclude, job])}>
        Run ${job}
      <//>`,
  );
  const limits = [range, scope?.key && `key ${scope.key}`].filter(Boolean).join(', ');
  return html`<${DialogForm} title="Repair ${name}${limits && ` for ${limits}`}" action=${action} onSubmit=${submit}>
    ${
      started
        ? html`<${Started} steps=${started.steps ?? []} />`
        : html`<p>A repair runs what is failed, missing or outdated, also upstream and downstream of this ${kind}.</p>
          ${loaded(plan, ({ steps = [] }) => html`<${Plan} steps=${steps} />`)}
          ${plan.data?.unseen?.map((text) => html`<${Notice}>Note: ${text}<//>`)}
          ${jobs.length > 1 || exclude.length ? choices : null}`
    }
  <//>`;
}
