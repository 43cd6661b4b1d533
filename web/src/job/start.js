// The form that starts a run, built from the job's typed parameters.
import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { loaded, Notice } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { requestIds, sendWithRetries } from '../core/http.js';
import { useQuery } from '../core/query.js';
import { navigate } from '../core/router.js';

/** Numbers are text inputs, because a number input reformats what it is given. @type {Record<string, object>} */
const INPUTS = {
  integer: { inputmode: 'numeric', pattern: '[+\\-]?[0-9]+', title: 'A whole number' },
  number: {
    inputmode: 'decimal',
    pattern: '[+\\-]?[0-9]*\\.?[0-9]+([eE][+\\-]?[0-9]+)?',
    title: 'A number such as 1.5',
  },
  date: { type: 'date' },
};

/** @param {{ parameter: Api.Parameter, value: string, onValue: (value: string) => void }} props */
export function ParameterField({ parameter: { name, type = '', choices, help, default: preset }, value, onValue }) {
  const values = choices ?? (type === 'boolean' ? ['true', 'false'] : undefined);
  const options = values && (values.includes(value) ? values : [[value, value || 'Choose…'], ...values]);
  // A single-line input would drop line breaks.
  const [rows] = useState(value.includes('\n') ? 4 : undefined);
  const notes = [help, preset === undefined && 'Required.'].filter(Boolean).join(' ');
  return html`<${Field} label=${name} help=${notes} value=${value} onValue=${onValue} options=${options} rows=${rows}
    required=${preset === undefined || Object.hasOwn(INPUTS, type)} ...${options ? {} : INPUTS[type]} />`;
}

/** @type {(name: string, given?: Record<string, string>) => void} */
export const openStartForm = (name, given = {}) => openDialog(html`<${StartForm} name=${name} given=${given} />`);

/** @param {{ name: string, given: Record<string, string> }} props */
function StartForm({ name, given }) {
  const query = useQuery(api.getJob(name));
  const [values, setValues] = useState(given);
  const [withId] = useState(requestIds);
  async function submit() {
    const params = Object.fromEntries(Object.entries(values).filter(([key, value]) => value || key !== 'tick'));
    navigate(runHref((await sendWithRetries(api.submit(withId({ job: name, params })))).id));
  }
  return html`<${DialogForm} title="Start ${name}" action="Start" disabled=${!query.data} onSubmit=${submit}>
    ${loaded(query, ({ parameters = [], paused, schedule, version }) => {
      const tick = {
        name: 'tick',
        default: '',
        help: 'The scheduled time to run for, such as 2026-01-31. Empty: the latest one.',
      };
      const fields = schedule ? [...parameters, tick] : parameters;
      // Nothing that a link has given is sent unseen.
      const others = Object.keys(given).filter((key) => !fields.some((field) => field.name === key));
      return html`${paused && html`<${Notice}>This job is paused. The run will wait until the job is resumed.<//>`}
        <p class="muted">This runs version ${version} of the job.</p>
        ${[...fields, ...others.map((key) => ({ name: key, default: '' }))].map((parameter) => {
          const key = parameter.name ?? '';
          return html`<${ParameterField} key=${key} parameter=${parameter} value=${Object.hasOwn(values, key) ? values[key] : (parameter.default ?? '')}
            onValue=${(/** @type {string} */ value) => setValues({ ...values, [key]: value })} />`;
        })}`;
    })}
  <//>`;
}
