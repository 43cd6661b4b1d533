import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { Notice, Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api } from '../core/api.js';
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { requestIds, sendWithRetries } from '../core/http.js';
import { useQuery } from '../core/query.js';
import { navigate } from '../core/router.js';
import { ParameterField } from '../job/start.js';

const NAMES_LISTED_MAX = 12;

/** @type {(run: Api.Run, task?: string) => void} */
export const openRetryForm = (run, task) => openDialog(html`<${RetryForm} run=${run} task=${task} />`);

/**
 * A generated task can only be retried through the task that generated it. An item of a plain list is not generated.
 * @param {Api.TaskGraph_Node[]} nodes
 * @param {string} task
 */
function submittedName(nodes, task) {
  const group = nodes.find(({ name }) => name === task)?.group;
  const parent =
    nodes.find(({ name }) => name === group) ??
    nodes.find((node) => group && node.group === group && node.kind === 'job' && task.startsWith(`${node.name}.`));
  return parent?.name ?? task;
}

/** @param {string[]} names */
function listed(names) {
  const more = names.length - NAMES_LISTED_MAX;
  return `${names.slice(0, NAMES_LISTED_MAX).join(', ')}${more > 0 ? ` and ${count(more)} more` : ''}`;
}

/** @param {Api.RetryPlan} plan */
const drawPlan = ({ tasks = [], leftOut }) =>
  html`<p role="status"><strong>This runs ${plural(tasks.length, 'task')}:</strong> ${listed(tasks)}.</p>
    ${leftOut && html`<${Notice}>These tasks have not succeeded, and will not run: ${listed(leftOut)}.<//>`}`;

/**
 * A filter for the retries of the runs that were created since a time.
 * @param {string | undefined} createdAfter
 * @param {string} [name]
 * @returns {Api.ListRequest}
 */
export const retriesSince = (createdAfter, name) => ({ name, causes: ['retry'], createdAfter, pageSize: 1000 });

/** @param {{ run: Api.Run, task?: string }} props */
function RetryForm({ run, task }) {
  const { id = '', name = '', params = {} } = run;
  const [scope, setScope] = useState(task ? 'from' : run.state === 'SUCCEEDED' ? 'all' : 'unfinished');
  const [edits, setEdits] = useState(/** @type {Record<string, string>} */ ({}));
  const [withId] = useState(requestIds);
  const declared = useQuery(run.jobVersion ? api.getJob(name) : null).data;
  const graph = useQuery(task ? api.runGraph(id) : null);
  const origin = task && submittedName(graph.data?.nodes ?? [], task);
  const scopes = [
    task && ['from', `${origin} and the tasks after it`],
    task && ['only', `Only ${origin}`],
    run.state !== 'SUCCEEDED' && ['unfinished', 'The tasks that did not succeed'],
    ['all', 'All tasks'],
  ].filter(Boolean);

  const unfinished = scope === 'unfinished';
  const retryOptions =
    origin && ['from', 'only'].includes(scope) ? { tasks: [origin], downstream: scope === 'from' } : {};
  const plan = useQuery(task && !graph.data ? null : api.retryPlan(id, { unfinished, ...retryOptions }));

  async function submit() {
    const changed = Object.fromEntries(Object.entries(edits).filter(([key, value]) => value !== params[key]));
    const request = withId({ retry: id, unfinished, params: changed, retryOptions });
    navigate(runHref((await sendWithRetries(api.submit(request))).id));
  }

  // The window and the values of tasks and variables are derived, not given.
  const editable = Object.keys(params)
    .filter((key) => !/^window_(start|end|date)$|\./.test(key))
    .sort();
  return html`<${DialogForm} title="Retry ${name} ${id}" action="Retry" disabled=${!plan.data || plan.outdated}
    onSubmit=${submit}>
    <${Field} label="Tasks to run" value=${scope} options=${scopes} onValue=${setScope}
      help="The retry is a new run with the same definition. It reuses the outputs of the other tasks." />
    <${Problem} error=${graph.error ?? plan.error} />${plan.data && drawPlan(plan.data)}
    ${editable.map((key) => {
      const parameter = declared?.version === run.jobVersion && declared?.parameters?.find((each) => each.name === key);
      return html`<${ParameterField} key=${key} parameter=${parameter || { name: key, default: '' }}
        value=${Object.hasOwn(edits, key) ? edits[key] : params[key]}
        onValue=${(/** @type {string} */ value) => setEdits({ ...edits, [key]: value })} />`;
    })}
  <//>`;
}
