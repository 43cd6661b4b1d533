import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { api } from '../core/api.js';
import { fieldValue, html, isChecked } from '../core/html.js';
import { onTopic, useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';
import { Icon } from './icon.js';

/** @typedef {import('../core/html.js').Children} Children */
/** @typedef {string | [value: string, label: string]} Option */

const TYPING_PAUSE_MS = 200;

/** @param {Option[]} options */
const optionsOf = (options) =>
  options.map((option) => {
    const [value, label] = typeof option === 'string' ? [option, option] : option;
    return html`<option value=${value}>${label}</option>`;
  });

/**
 * A labelled input. With `options` it is a list, and with `rows` a text area. Other properties go to the input.
 * @param {{ label: string, help?: Children, value: string, onValue: (value: string) => void, options?: Option[],
 *   rows?: number }} props
 */
export function Field({ label, help, onValue, options, ...input }) {
  const id = useId();
  const tag = options ? 'select' : input.rows ? 'textarea' : 'input';
  return html`<div class="field">
    <label for=${id}>${label}</label>
    <${tag} id=${id} aria-describedby=${help ? `${id}-help` : undefined}
      autocomplete="off" spellcheck=${false} ...${input}
      onInput=${(/** @type {Event} */ event) => onValue(fieldValue(event))}>${options && optionsOf(options)}<//>
    ${help && html`<small id="${id}-help">${help}</small>`}
  </div>`;
}

/** @param {{ checked: boolean, onValue: (checked: boolean) => void, children: Children }} props */
export const Checkbox = ({ checked, onValue, children }) =>
  html`<label class="check">
    <input type="checkbox" checked=${checked} onChange=${(/** @type {Event} */ event) => onValue(isChecked(event))} />
    ${children}
  </label>`;

/** @param {{ label: string, value: string, options: Option[], onValue: (value: string) => void }} props */
export function Select({ label, value, options, onValue }) {
  const known = options.some((option) => [option].flat()[0] === value);
  return html`<select aria-label=${label} value=${value}
    onChange=${(/** @type {Event} */ event) => onValue(fieldValue(event))}>
    ${optionsOf(known ? options : [...options, value])}
  </select>`;
}

/**
 * Reports its text when the user pauses.
 * @param {{ label: string, value: string, onValue: (value: string) => void }} props
 */
export function SearchBox({ label, value, onValue }) {
  const [typed, setTyped] = useState(/** @type {string | null} */ (null));
  const report = useRef(onValue);
  report.current = onValue;
  useEffect(() => {
    if (typed === null) return undefined;
    const timer = setTimeout(() => {
      report.current(typed);
      setTyped((latest) => (latest === typed ? null : latest));
    }, TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return html`<span class="search"><${Icon} name="search" />
    <input type="search" aria-label=${label} placeholder=${label} spellcheck=${false} value=${typed ?? value}
      onInput=${(/** @type {Event} */ event) => setTyped(fieldValue(event))} />
  </span>`;
}

/**
 * A filter that is a parameter of the URL: a list if it has `options`, otherwise text.
 * @param {{ name: string, label: string, options?: Option[] }} props
 */
export function Filter({ name, label, options }) {
  const value = useLocation().query.get(name) ?? '';
  /** @param {string} next */
  const onValue = (next) => setParams({ [name]: next, page: null }, !options);
  return html`<${options ? Select : SearchBox} label=${label} value=${value} options=${options} onValue=${onValue} />`;
}

export function useNamespaces() {
  const { data } = useQuery(api.namespaces(), onTopic('jobs'));
  return (data?.namespaces ?? []).map((namespace) => namespace.name ?? '');
}

export const NamespaceFilter = () =>
  html`<${Filter} name="namespace" label="Namespace" options=${[['', 'All namespaces'], ...useNamespaces()]} />`;
