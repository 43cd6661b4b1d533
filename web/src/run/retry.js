import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Checkbox, Field } from '../components/fields.js';
import { Diff, Notice, Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { requestIds, sendWithRetries } from '../core/http.js';
import { useQuery } from '../core/query.js';
import { navigate } from '../core/router.js';
import { ParameterField } from '../job/start.js';

const NAMES_LISTED_MAX = 12;

/** @type {(run: Api.Run, task?: string, done?: boolean) => void} */
export const openRetryForm = (run, task, done) =>
  openDialog(html`<${RetryForm} run=${run} task=${task} done=${done} />`);

/** @param {string[]} names */
function listed(names) {
  const more = names.length - NAMES_LISTED_MAX;
  return `${names.slice(0, NAMES_LISTED_MAX).join(', ')}${more > 0 ? ` and ${count(more)} more` : ''}`;
}

/** @param {Api.RetryPlan} plan */
const drawPlan = ({ tasks = [], reused, changed, leftOut, warnings = [], definition }) =>
  html`<p role="status"><strong>This runs ${plural(tasks.length, 'task')}${tasks.length > 0 && ':'}</strong>${tasks.length > 0 && ` ${listed(tasks)}`}.</p>
    ${reused && html`<p class="muted">It reuses the results of ${listed(reused)}.</p>`}
    ${changed && html`<${Notice}>These tasks have changed, but have succeeded and will not run: ${listed(changed)}.<//>`}
    ${leftOut && html`<${Notice}>These tasks have not succeeded or are out of date, and will not run: ${listed(leftOut)}.<//>`}
    ${warnings.map((text) => html`<${Notice}>Warning: ${text}<//>`)}
    ${definition && html`<${Diff} lines=${definition} />`}`;

/**
 * A filter for the retries of the runs that were created since a time.
 * @param {string | undefined} createdAfter
 * @param {string} [name]
 * @returns {Api.ListRequest}
 */
export const retriesSince = (createdAfter, name) => ({ name, causes: ['retry'], createdAfter, pageSize: 1000 });

/** @param {{ run: Api.Run, task?: string, done?: boolean }} props `done` treats the task as succeeded */
function RetryForm({ run, task, done }) {
  const { id = '', name = '', params = {} } = run;
  const [scope, setScope] = useState(done ? 'done' : task ? 'from' : run.state === 'SUCCEEDED' ? 'all' : 'unfinished');
  const [edits, setEdits] = useState(/** @type {Record<string, string>} */ ({}));
  const [reason, setReason] = useState('');
  const [withId] = useState(requestIds);
  const declared = useQuery(run.jobVersion ? api.getJob(name) : null).data;
  const [latest, setLatest] = useState(false);
  const newer = declared && declared.version !== run.jobVersion && declared.version;
  const scopes = [
    done && ['done', `Continue as if ${task} had succeeded`],
    task && ['from', `${task} and the tasks after it`],
    task && ['only', `Only ${task}`],
    run.state !== 'SUCCEEDED' && ['unfinished', 'The tasks that did not succeed'],
    ['all', 'All tasks'],
  ].filter(Boolean);

  const unfinished = scope === 'unfinished' || scope === 'done';
  const chosen = task && ['from', 'only'].includes(scope) ? { tasks: [task], downstream: scope === 'from' } : {};
  const retryOptions = { ...chosen, latest, done: task && scope === 'done' ? [task] : [] };
  const fields = latest || !newer ? (declared?.parameters ?? []) : [];
  // The window and the values of tasks and variables are derived, not given.
  const editable = [...new Set([...Object.keys(params), ...fields.map((each) => each.name ?? '')])]
    .filter((key) => !/^window_(start|end|date)$|\./.test(key))
    .sort();
  const changed = Object.entries(edits).filter(([key, value]) => editable.includes(key) && value !== params[key]);
  const plan = useQuery(
    api.retryPlan(id, { unfinished, ...retryOptions, params: changed.map((each) => each.join('=')) }),
  );

  async function submit() {
    const request = withId({
      retry: id,
      unfinished,
      params: Object.fromEntries(changed),
      retryOptions: { ...retryOptions, reason },
    });
    navigate(runHref((await sendWithRetries(api.submit(request))).id));
  }

  const version = html`<${Notice} tone="busy">This run used version ${run.jobVersion}, and the job now has version ${newer}.<//>
    <${Checkbox} checked=${latest} onValue=${setLatest}>Use version ${newer}<//>`;
  const nested = html`<${Checkbox} checked=${latest} onValue=${setLatest}>Use the new version of ${run.changedJobs?.join(', ')}<//>`;
  return html`<${DialogForm} title="Retry ${name} ${id}" action="Retry" disabled=${!changed.length && (!plan.data || plan.outdated)}
    onSubmit=${submit}>
    <${Field} label="Tasks to run" value=${scope} options=${scopes} onValue=${setScope}
      help="The retry is a new run. It reuses the outputs and artifacts of the other tasks." />
    ${newer ? version : declared && run.changedJobs && nested}
    <${Problem} error=${plan.error} />${plan.data && !plan.error && drawPlan(plan.data)}
    ${editable.map((key) => {
      const parameter = fields.find((each) => each.name === key);
      return html`<${ParameterField} key=${key} parameter=${parameter ?? { name: key, default: '' }}
        value=${Object.hasOwn(edits, key) ? edits[key] : (params[key] ?? parameter?.default ?? '')}
        onValue=${(/** @type {string} */ value) => setEdits({ ...edits, [key]: value })} />`;
    })}
    <${Field} label="Reason" value=${reason} onValue=${setReason} help="Optional. The new run shows it." />
  <//>`;
}
