// Turns the rows of a result into the points of a chart.
import { kindsOf, numberOf, textOf } from './values.js';

/**
 * @typedef {object} Points
 * @property {number[]} xs sorted; for text, the numbers of the categories
 * @property {string[]} labels the exact values of `xs`
 * @property {{ name: string, values: (Api.Value | undefined)[] }[]} series
 * @property {string[]} notes what the chart leaves out or cannot show
 */

const PERIODS = ['year', 'quarter', 'month', 'week', 'day', 'hour'];
const PERIOD_NAME = new RegExp(`(^|_)(${PERIODS.join('|')})$`, 'i');
const AMOUNT_NAME = /(^|_)(per|last|this|next)_/i;
const ID_NAME = /(^|_)[iI][dD]$|[a-z]I[dD]$/;

/**
 * The horizontal axis to start with: a time, the shortest period, text, an id, or else the first column.
 * A column with only one value is a last resort.
 * @param {Api.Column[]} columns
 * @param {Api.Row[]} rows
 */
export function defaultAxis(columns, rows) {
  const kinds = kindsOf(columns, rows);
  const ranks = columns.map(({ name = '' }, at) => {
    const varies = new Set(rows.map(({ values = [] }) => JSON.stringify(values[at]))).size > 1;
    const isPeriod = namesPeriod(name) && kinds.some((kind, other) => kind === 'number' && other !== at);
    const shortness = PERIODS.findIndex((period) => name.toLowerCase().endsWith(period)) / PERIODS.length;
    const labelRank = kinds[at] === 'text' ? 2 : ID_NAME.test(name) ? 1.5 : 0;
    const rank = kinds[at] === 'time' ? 4 : isPeriod ? 3 + shortness : labelRank;
    return varies ? rank : rank / 4;
  });
  return ranks.indexOf(Math.max(...ranks));
}

/** @param {string} name */
const namesPeriod = (name) => PERIOD_NAME.test(name) && !AMOUNT_NAME.test(name);

/**
 * Each numeric column is a series, except periods and ids beside other numbers.
 * If rows share a horizontal value and another column tells them apart, as in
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
  const numbers = [...kinds.keys()].filter((at) => kinds[at] === 'number' && at !== x);
  const amounts = numbers.filter((at) => !namesPeriod(columns[at].name ?? '') && !ID_NAME.test(columns[at].name ?? ''));
  const numeric = amounts.length ? amounts : numbers;
  const split = repeats ? kinds.findIndex((_, at) => !numeric.includes(at) && at !== x && isUnique([x, at])) : -1;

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
  for (const at of numbers) if (at !== split && !numeric.includes(at)) notes.push(`${columns[at].name} is not drawn.`);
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
