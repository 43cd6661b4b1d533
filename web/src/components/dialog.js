import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { html } from '../core/html.js';
import { asApiError } from '../core/http.js';
import { refreshAll } from '../core/query.js';
import { Store, useStore } from '../core/store.js';
import { Icon } from './icon.js';
import { Problem } from './layout.js';

/** @typedef {import('../core/html.js').Children} Children */

/** The open dialog. It lives outside the page, so live updates never reset what the user has typed. */
const current = new Store({ content: /** @type {Children} */ (null), key: 0 });

/** @param {Children} content */
export const openDialog = (content) => current.set({ content, key: current.value.key + 1 });
export const closeDialog = () => openDialog(null);

addEventListener('popstate', closeDialog);

export function DialogHost() {
  const { content, key } = useStore(current);
  return content && html`<${Modal} key=${key}>${content}<//>`;
}

/** @param {{ children: Children }} props */
function Modal({ children }) {
  const ref = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => {
    const opener = /** @type {HTMLElement | null} */ (document.activeElement);
    const dialog = ref.current;
    dialog?.showModal();
    return () => {
      dialog?.close();
      opener?.focus({ preventScroll: true });
    };
  }, []);
  /** @param {Event} event */
  const followLink = (event) => /** @type {Element} */ (event.target).closest('a') && closeDialog();
  return html`<dialog ref=${ref} aria-labelledby="dialog-title" onCancel=${closeDialog} onClick=${followLink}>
    ${children}
  </dialog>`;
}

/**
 * A form in a dialog. It closes when `onSubmit` has succeeded, unless that returns false, and shows any error.
 * @param {{ title: string, action?: string, danger?: boolean, disabled?: boolean,
 *   onSubmit?: () => Promise<unknown>, children: Children }} props
 */
export function DialogForm({ title, action, danger, disabled, onSubmit, children }) {
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: Error }} */ ({}));
  // Fields may appear after the dialog has opened. The first one then gets the focus.
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const hadFields = useRef(false);
  useLayoutEffect(() => {
    const field = form.current?.querySelector('.field :is(input, select, textarea)');
    if (field instanceof HTMLElement && !hadFields.current) field.focus();
    hadFields.current = !!field;
  });
  // In a long form, the error would be below the visible fields.
  useLayoutEffect(() => {
    if (state.error) document.querySelector('.dialog-body > :last-child')?.scrollIntoView({ block: 'nearest' });
  }, [state.error]);
  /** @param {Event} event */
  async function submit(event) {
    event.preventDefault();
    if (state.busy || disabled || !onSubmit) return;
    const { key } = current.value;
    setState({ busy: true });
    try {
      if ((await onSubmit()) !== false && current.value.key === key) closeDialog();
      setState({});
      refreshAll();
    } catch (thrown) {
      setState({ error: asApiError(thrown) });
    }
  }
  return html`<form ref=${form} onSubmit=${submit}>
    <h2 id="dialog-title">${title}</h2>
    <div class="dialog-body">${children}<${Problem} error=${state.error} /></div>
    <div class="dialog-footer">
      <button type="button" onClick=${closeDialog}>Close</button>
      ${
        action &&
        html`<button class=${danger ? 'danger' : 'primary'} disabled=${state.busy || disabled}>
        ${action}
      </button>`
      }
    </div>
  </form>`;
}

/**
 * Asks before a change.
 * @param {{ title: string, action: string, danger?: boolean, text: Children,
 *   onSubmit: () => Promise<unknown> }} options
 */
export const confirmChange = ({ text, ...form }) => openDialog(html`<${DialogForm} ...${form}><p>${text}</p><//>`);

/** @param {{ icon?: import('./icon.js').IconName, kind?: string, onClick: () => void, children: Children }} props */
export const Button = ({ icon, kind, children, ...rest }) =>
  html`<button type="button" class=${kind} ...${rest}>${icon && html`<${Icon} name=${icon} />`}${children}</button>`;

/** @param {{ icon: import('./icon.js').IconName, label: string, onClick: () => void }} props */
export const IconButton = ({ icon, label, onClick }) =>
  html`<${Button} kind="square" icon=${icon} aria-label=${label} title=${label} onClick=${onClick} />`;
