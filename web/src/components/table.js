import { useState } from 'preact/hooks';
import { html } from '../core/html.js';
import { hrefWith, useLocation } from '../core/router.js';

/**
 * A column's title, its cell, and its classes: `number`, `grow`, `tight`, or `wide` to hide it on narrow screens.
 * @template T
 * @typedef {[title: Children, cell: (row: T) => Children, classes?: string]} Column
 */
/** @typedef {import('../core/html.js').Children} Children */

/**
 * @template T
 * @param {T[]} rows
 * @param {(row: T) => string | undefined} keyOf
 * @param {Column<T>[]} columns
 */
export const table = (rows, keyOf, columns) =>
  html`<div class="table" tabindex="0"><table>
    <thead><tr>${columns.map(([title, , classes]) => html`<th scope="col" class=${classes}>${title}</th>`)}</tr></thead>
    <tbody>
      ${rows.map(
        (row) =>
          html`<tr key=${keyOf(row)}>
            ${columns.map(([, cell, classes]) => html`<td class=${classes}>${cell(row)}</td>`)}
          </tr>`,
      )}
    </tbody>
  </table></div>`;

/** The title of a column of buttons. */
export const ACTIONS = html`<span class="hidden">Actions</span>`;

/**
 * Pages through a list with the URL's parameter `page`.
 * @param {{ next?: string, children?: Children }} props
 */
export function Pager({ next, children }) {
  const page = useLocation().query.get('page');
  return (
    (page || next || children) &&
    html`<div class="card-footer row"><span class="muted">${children}</span><div class="actions">
      ${page && html`<a class="button" href=${hrefWith({ page: null })}>First page</a>`}
      ${next && html`<a class="button" href=${hrefWith({ page: next })}>Next page</a>`}
    </div></div>`
  );
}

/** Pages through a list without changing the URL. */
export function usePages() {
  const [tokens, setTokens] = useState(/** @type {string[]} */ ([]));
  return {
    token: tokens.at(-1),
    number: tokens.length,
    reset: () => setTokens([]),
    /** @param {string | undefined} next */
    buttons: (next) =>
      (next || tokens.length > 0) &&
      html`<div class="actions">
        <button type="button" disabled=${!tokens.length}
          onClick=${() => setTokens(tokens.slice(0, -1))}>Previous</button>
        <button type="button" disabled=${!next || next === tokens.at(-1)}
          onClick=${() => setTokens([...tokens, next ?? ''])}>Next</button>
      </div>`,
  };
}
