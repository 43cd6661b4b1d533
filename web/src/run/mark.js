// Decides the outcome of a task instead of running it.
import { useState } from 'preact/hooks';
import { Button, DialogForm, openDialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { loaded, Notice } from '../components/layout.js';
import { isLive } from '../components/state.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { sendWithRetries } from '../core/http.js';
import { onRun, useQuery } from '../core/query.js';
import { canOn } from '../core/session.js';
import { openRetryForm } from './retry.js';

/**
 * Whether the task is a loop or a nested job that has started. It then only waits for its own tasks.
 * @param {Api.Task} task
 */
export const isExpanded = ({ name, needs = [] }) => needs.some((need) => need.startsWith(`${name}.`));

/**
 * A mark takes effect at once, so later tasks can overtake the ones before the marked task.
 * @param {{ nodes: Api.TaskGraph_Node[], task: string }} props
 */
function Overtaken({ nodes, task }) {
  const { needs = [] } = nodes.find(({ name }) => name === task) ?? {};
  const [first, ...others] = needs.map((at) => nodes[at]).filter(({ state }) => isLive(state));
  if (!first) return null;
  const which = others.length ? ` and ${others.length} more, which have` : ', which has';
  return html`<${Notice}>
    This takes effect at once. Tasks that need only ${task} will not wait for ${first.name}${which} not finished.
  <//>`;
}

/** @param {{ run: string, task: string, skip: boolean }} props */
function MarkForm({ run, task, skip }) {
  const [reason, setReason] = useState('');
  const graph = useQuery(api.runGraph(run), onRun(run));
  const submit = () => sendWithRetries(api.mark(run, { task, state: skip ? 'SKIPPED' : 'SUCCEEDED', reason }));
  return html`<${DialogForm} title=${skip ? `Skip ${task} of ${run}` : `Mark ${task} of ${run} as succeeded`}
    action=${skip ? 'Skip' : 'Mark as succeeded'} disabled=${!graph.data} onSubmit=${submit}>
    <p>${
      skip
        ? 'The task will not run. Tasks that need its success are skipped too.'
        : 'The task will not run, and has no outputs. The tasks after it can start.'
    }</p>
    ${loaded(graph, ({ nodes = [] }) => html`<${Overtaken} nodes=${nodes} task=${task} />`)}
    <${Field} label="Reason" value=${reason} onValue=${setReason} />
  <//>`;
}

/**
 * A finished run never changes, so marking its failed task starts a retry that continues after it.
 * @param {{ run: Api.Run, task: Api.Task }} props
 */
export function MarkButtons({ run, task }) {
  if (task.childOf || task.approval || !canOn('runner', run.name)) return null;
  if (!isLive(run.state)) {
    return (
      run.state !== 'SUCCEEDED' &&
      task.state === 'FAILED' &&
      html`<${Button} onClick=${() => openRetryForm(run, task.name, true)}>Mark as done…<//>`
    );
  }
  if (!isLive(task.state) || isExpanded(task) || (task.state === 'RUNNING' && task.kind !== 'wait-for')) return null;
  /** @param {boolean} skip */
  const open = (skip) => openDialog(html`<${MarkForm} run=${run.id} task=${task.name} skip=${skip} />`);
  return html`<${Button} onClick=${() => open(true)}>Skip…<//>
    <${Button} onClick=${() => open(false)}>Mark as succeeded…<//>`;
}
