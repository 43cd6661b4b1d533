// Turns the rows of a result into the points of a chart.
import { kindsOf, numberOf, textOf } from './values.js';

/**
 * @typedef {object} Points
 * @property {number[]} xs sorted; for text, the numbers of the categories
 * @property {string[]} labels the exact values of `xs`
 * @property {{ name: string, values: (Api.Value | undefined)[] }[]} series
 * @property {string[]} notes what the chart leaves out or cannot show
 */

/**
 * Each numeric column is a series. If rows share a horizontal value and a text column tells them apart, as in
 * `day, region, revenue`, each of its values has its own series.
 * @param {Api.Column[]} columns
 * @param {Api.Row[]} rows
 * @param {number} x the column of the horizontal axis
 * @returns {Points}
 */
export function pointsOf(columns, rows, x) {
  const kinds = kindsOf(columns, rows);
  const cells = rows.map(({ values = [] }) => values).filter((row) => kinds[x] === 'text' || numberOf(row[x]) !== null);
  if (kinds[x] !== 'text') cells.sort((a, b) => Number(numberOf(a[x])) - Number(numberOf(b[x])));
  /** @param {number[]} key */
  const isUnique = (key) => new Set(cells.map((row) => JSON.stringify(key.map((at) => row[at])))).size === cells.length;
  const repeats = !isUnique([x]);
  const split = repeats ? kinds.findIndex((kind, at) => kind === 'text' && at !== x && isUnique([x, at])) : -1;
  const numeric = [...kinds.keys()].filter((at) => kinds[at] === 'number' && at !== x);

  /** @type {Map<string | number, { at: number, value: Api.Value }>} */
  const places = new Map();
  /** @type {Map<string, Points['series'][number]>} */
  const series = new Map();
  for (const [number, row] of cells.entries()) {
    const key = split < 0 ? number : JSON.stringify(row[x]);
    const place = places.get(key) ?? { at: places.size, value: row[x] };
    places.set(key, place);
    for (const column of numeric) {
      const parts =
        split < 0 ? [columns[column].name] : [textOf(row[split]), numeric.length > 1 && columns[column].name];
      const id = JSON.stringify([column, row[split]]);
      const line = series.get(id) ?? { name: parts.filter((part) => part !== false).join(' '), values: [] };
      series.set(id, line);
      line.values[place.at] = row[column];
    }
  }
  const notes = [];
  if (cells.length < rows.length) notes.push(`Rows without a value for ${columns[x].name} are left out.`);
  if (repeats && split < 0) notes.push(`Several rows have the same ${columns[x].name}.`);
  return {
    xs: Array.from(places.values(), ({ at, value }) => (kinds[x] === 'text' ? at : Number(numberOf(value)))),
    labels: Array.from(places.values(), ({ value }) => textOf(value)),
    series: [...series.values()],
    notes,
  };
}

/**
 * An axis label. Unlike uPlot's own, it has all significant digits, and a year has no separator.
 * @param {number} value
 */
export function tickLabel(value) {
  const text = String(Number(value.toPrecision(15)));
  return Math.abs(value) < 10_000 ? text : text.replace(/^-?\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));
}
