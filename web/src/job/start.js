// The form that starts a run, built from the job's typed parameters.
import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { loaded, Notice } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { requestIds, sendWithRetries } from '../core/http.js';
import { onTopic, useQuery } from '../core/query.js';
import { navigate } from '../core/router.js';
import { hasWindows } from './triggers.js';

/** Numbers are text inputs, because a number input reformats what it is given. @type {Record<string, object>} */
const INPUTS = {
  integer: { pattern: '-?[0-9]+', title: 'A whole number' },
  number: { pattern: '-?[0-9]+(\\.[0-9]+)?', title: 'A number such as 1.5' },
  date: { type: 'date' },
  list: { rows: 3 },
  object: { rows: 3 },
};

/** @type {Record<string, string>} */
const EXAMPLES = { time: '09:30', datetime: '2026-01-31T09:30:00Z', duration: '1h30m' };

/** What `min` and `max` count. @type {Record<string, string>} */
const UNITS = { text: 'Characters', list: 'Items', object: 'Fields' };

/**
 * Describes the valid values. The server checks them.
 * @param {Api.Parameter} parameter
 */
function hints({ type = '', choices, min, max, pattern }) {
  const range = [min && `at least ${min}`, max && `at most ${max}`].filter(Boolean).join(', ');
  return [
    type === 'list' && (choices ? `A JSON array of: ${choices.join(', ')}.` : 'A JSON array, such as ["a", "b"].'),
    type === 'object' && 'A JSON object, such as {"a": 1}.',
    EXAMPLES[type] && `Such as ${EXAMPLES[type]}.`,
    range && `${UNITS[type] ?? 'Value'}: ${range}.`,
    pattern && `Pattern: ${pattern}`,
  ];
}

/** @type {Api.Parameter} */
const TICK = {
  name: 'tick',
  default: '',
  help: 'The scheduled time to run for, such as 2026-01-31. Empty: the latest one.',
};

/** @param {{ parameter: Api.Parameter, value: string, onValue: (value: string) => void }} props */
export function ParameterField({ parameter, value, onValue }) {
  const { name, type = '', help, default: preset } = parameter;
  const choices = type === 'list' ? undefined : parameter.choices;
  const [initial] = useState(value);
  const values = choices ?? (type === 'boolean' ? ['true', 'false'] : undefined);
  const unlisted = [...new Set([preset ?? '', initial])].filter((each) => !values?.includes(each));
  const options = values && [
    ...unlisted.map((each) => [each, each || (preset === '' ? 'None' : 'Choose…')]),
    ...values,
  ];
  // A single-line input would drop line breaks, and a date input would hide what is not a date.
  const hidden = type === 'date' && initial && new Date(initial).toJSON()?.slice(0, 10) !== initial;
  const variable = /\$\{vars\./.test(initial);
  const input = options || hidden || variable ? {} : `${initial}${preset}`.includes('\n') ? { rows: 4 } : INPUTS[type];
  const notes = [preset === undefined && 'Required.', help, ...hints(parameter)].filter(Boolean).join(' ');
  return html`<${Field} label=${name} help=${notes} value=${value} onValue=${onValue} options=${options}
    required=${preset === undefined || (preset !== '' && Object.hasOwn(INPUTS, type))} ...${input} />`;
}

/** @type {(name: string, given?: Record<string, string>) => void} */
export const openStartForm = (name, given = {}) => openDialog(html`<${StartForm} name=${name} given=${given} />`);

/** @param {{ name: string, given: Record<string, string> }} props */
function StartForm({ name, given }) {
  const query = useQuery(api.getJob(name), onTopic('jobs'));
  const [values, setValues] = useState(new Map(Object.entries(given)));
  const [withId] = useState(requestIds);
  const [task, setTask] = useState('');
  const nodes = useQuery(api.jobGraph(name), onTopic('jobs')).data?.nodes ?? [];
  const tasks = [['', 'All tasks'], ...new Set(nodes.flatMap((node) => [node.group || [], node.name ?? []].flat()))];
  const choice =
    nodes.length > 1 && html`<${Field} label="Tasks to run" value=${task} options=${tasks} onValue=${setTask} />`;
  // Whatever a link has given has a field, so nothing is sent unseen.
  const extra = [
    ...(hasWindows(query.data ?? {}) ? [TICK] : []),
    ...Object.keys(given).map((key) => ({ name: key, default: '' })),
  ];
  const fields = [...(query.data?.parameters ?? []), ...extra].filter(
    (field, at, all) => all.findIndex((other) => other.name === field.name) === at,
  );
  async function submit() {
    // An optional parameter that is left empty is not sent: the empty text is not a value of most types.
    const sent = [...values].filter(([key, value]) =>
      fields.some((field) => field.name === key && (value || field.default !== '')),
    );
    const request = withId({ job: name, params: Object.fromEntries(sent), tasks: task ? [task] : [] });
    navigate(runHref((await sendWithRetries(api.submit(request))).id));
  }
  /** @param {Api.Parameter} parameter */
  function field(parameter) {
    const { name: key = '', default: preset = '' } = parameter;
    return html`<${ParameterField} key=${key} parameter=${parameter} value=${values.get(key) ?? preset}
      onValue=${(/** @type {string} */ value) => setValues((all) => new Map(all).set(key, value))} />`;
  }
  return html`<${DialogForm} title="Start ${name}" action="Start" disabled=${!query.data} onSubmit=${submit}>
    ${query.data?.paused && html`<${Notice}>This job is paused. The run will wait until the job is resumed.<//>`}
    ${loaded(query, (job) => [html`<p class="muted">This runs version ${job.version}.</p>`, fields.map(field), choice])}
  <//>`;
}
