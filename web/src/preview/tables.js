// The first rows of the files that hold tables. The server reads them as a load would.
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { get, send } from '../core/http.js';

/** @typedef {import('./source.js').Source} Source */

const CELL_CHARS_MAX = 200;
const SHORTENED = `Values end with … after ${CELL_CHARS_MAX} characters.`;

/**
 * @param {Api.Column[]} columns
 * @param {(string | null)[][]} rows
 */
function grid(columns, rows) {
  const kinds = columns.map((_, at) => (rows.every((row) => /^(-?[\d.,]+)?$/.test(row[at] ?? '')) ? 'number' : ''));
  /** @param {(string | null)[]} row */
  const cells = (row) =>
    kinds.map(
      (kind, at) => html`<td class=${kind}>${row[at] === null ? html`<i class="muted">NULL</i>` : row[at]}</td>`,
    );
  const heads = columns.map(
    ({ name, type }, at) => html`<th scope="col" class=${kinds[at]}>
      ${name?.trim() ? name : html`<span class="hidden">Column ${at + 1}</span>`}${type && html`<small>${type}</small>`}
    </th>`,
  );
  return html`<div class="table data" tabindex="0"><table>
    <thead><tr>${heads}</tr></thead>
    <tbody>${rows.map((row) => html`<tr>${cells(row)}</tr>`)}</tbody>
  </table></div>`;
}

/** @type {(shown: number, total: number | string | undefined, noun: string) => string} */
const extent = (shown, total, noun) =>
  `${shown < Number(total) ? `The first ${count(shown)} of ` : ''}${plural(total, noun)}.`;

/** @param {Source} source */
export async function table({ run, file: { task, path }, signal, notes }) {
  /** @type {Api.TablePreview} */
  const preview = await send(get(`runs/${run}/artifacts:previewTable`, { task, path }), signal);
  const { columns = [], columnCount = 0, rowCount } = preview;
  const rows = (preview.rows ?? []).map(({ values = [] }) => values.map((value) => value.string ?? null));
  for (const note of preview.notes ?? []) notes.add(note);
  notes.add(
    rowCount === undefined ? `Only the first ${plural(rows.length, 'row')}.` : extent(rows.length, rowCount, 'row'),
  );
  if (columns.length < columnCount) notes.add(extent(columns.length, columnCount, 'column'));
  if (rows.flat().some((value) => [...(value ?? '')].length > CELL_CHARS_MAX)) notes.add(SHORTENED);
  return grid(columns, rows);
}
