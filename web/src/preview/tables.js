// The first rows of CSV and Parquet files.
import { count, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { get, send } from '../core/http.js';
import { loadLibrary } from '../core/libraries.js';
import { extensionOf } from './kinds.js';
import { MIB } from './source.js';
import { csvDialect } from './text.js';

/** @typedef {import('./source.js').Source} Source */

// The server has the same limits for Parquet.
const ROWS_MAX = 100;
const COLUMNS_MAX = 100;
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
export async function csv(source) {
  const { notes, file } = source;
  const [{ text, partial }] = await Promise.all([source.text(MIB), loadLibrary('papaparse.min.js')]);
  const { delimiter, body } = csvDialect(text, extensionOf(file) === 'tsv' ? '\t' : '');
  // Files that several programs have appended to mix their line endings.
  const lines = body.replace(/\r\n?/g, '\n');
  const quoted = window.Papa.parse(lines, { delimiter, newline: '\n' });
  // Many programs write tab-separated files without quoting.
  const { data, errors } =
    delimiter === '\t' && quoted.errors.some(({ code }) => code === 'InvalidQuotes')
      ? { data: lines.split('\n').map((line) => line.split('\t')), errors: [] }
      : quoted;
  // The last record is either cut by the limit, or follows the final line feed.
  if (partial || data.at(-1)?.join() === '') data.pop();
  if (!data.length && partial) throw new Error('The first row is too long for a preview.');
  if (errors.some(({ type, row = 0 }) => type === 'Quotes' && row < data.length))
    notes.add('The file has unbalanced quotes, so rows may be joined.');
  // With a single column, an empty line is an empty value.
  const records = data.some((row) => row.length > 1) ? data.filter((row) => row.join() !== '') : data;
  const first = records.slice(0, ROWS_MAX + 1);
  const width = Math.max(0, ...first.map((row) => row.length));
  /** @param {string} value */
  function shorten(value) {
    const characters = [...value];
    if (characters.length <= CELL_CHARS_MAX) return value;
    notes.add(SHORTENED);
    return `${characters.slice(0, CELL_CHARS_MAX).join('')}…`;
  }
  const [names = [], ...rows] = first.map((row) => row.slice(0, COLUMNS_MAX).map(shorten));
  const total = Math.max(0, records.length - 1);
  notes.add(partial ? `Only the first ${plural(rows.length, 'row')}.` : extent(rows.length, total, 'row'));
  if (width > COLUMNS_MAX) notes.add(extent(COLUMNS_MAX, width, 'column'));
  const columns = Array.from({ length: Math.min(width, COLUMNS_MAX) }, (_, at) => ({ name: names[at] }));
  return grid(columns, rows);
}

/** @param {Source} source */
export async function parquet({ run, file: { task, path }, signal, notes }) {
  /** @type {Api.ParquetPreview} */
  const preview = await send(get(`runs/${run}/artifacts:previewParquet`, { task, path }), signal);
  const { columns = [], columnCount = 0 } = preview;
  const rows = (preview.rows ?? []).map(({ values = [] }) => values.map((value) => value.string ?? null));
  notes.add(extent(rows.length, preview.rowCount, 'row'));
  if (columns.length < columnCount) notes.add(extent(columns.length, columnCount, 'column'));
  if (rows.flat().some((value) => [...(value ?? '')].length > CELL_CHARS_MAX)) notes.add(SHORTENED);
  return grid(columns, rows);
}
