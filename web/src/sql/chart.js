// Draws a result with uPlot, and chooses the axes from the types of its columns.
import { useEffect, useRef, useState } from 'preact/hooks';
import { Select } from '../components/fields.js';
import { Empty, loaded } from '../components/layout.js';
import { api } from '../core/api.js';
import { count } from '../core/format.js';
import { html } from '../core/html.js';
import { asApiError, send } from '../core/http.js';
import { loadLibrary } from '../core/libraries.js';
import { useStore } from '../core/store.js';
import { dark } from '../core/theme.js';
import { kindsOf, numberOf, textOf } from './values.js';

const ROWS_MAX = 10_000;
const COLOURS = ['#4c7cf3', '#e8890c', '#16a37a', '#c257d6', '#e5484d', '#7d8899'];
const DASHES = [[], [7, 4], [2, 3]];

/**
 * @param {import('../log/view.js').Source} source
 * @param {string | undefined} result
 */
async function readRows({ run, task, attempt }, result) {
  /** @type {Api.Row[]} */
  const rows = [];
  let pageToken = '';
  do {
    const page = await send(api.rows(run, { task, attempt, result, pageSize: ROWS_MAX - rows.length, pageToken }));
    rows.push(...(page.rows ?? []));
    pageToken = page.rows?.length ? (page.nextPageToken ?? '') : '';
  } while (pageToken && rows.length < ROWS_MAX);
  return rows;
}

/**
 * @typedef {object} Plan
 * @property {Api.Column[]} columns
 * @property {Api.Row[]} rows
 * @property {number} x the column of the horizontal axis
 * @property {string} kind its kind
 * @property {number[]} ys the columns to draw
 */

/**
 * Text on the horizontal axis gives bars. Times and numbers give lines.
 * @param {HTMLElement} element
 * @param {Plan} plan
 * @param {boolean} isDark
 */
function plot(element, { columns, rows, x, kind, ys }, isDark) {
  const { uPlot } = window;
  const bars = kind === 'text';
  const points = rows
    .map(({ values = [] }, at) => ({ x: bars ? at : numberOf(values[x]), values }))
    .filter((point) => point.x !== null)
    .sort((a, b) => Number(a.x) - Number(b.x));
  /** @param {number} at */
  const label = (at) => (points[at] ? textOf(points[at].values[x]) : '');
  const rule = { stroke: isDark ? '#272e3a' : '#e6e9ee', width: 1 };
  const axis = { stroke: isDark ? '#9aa5b5' : '#5a6473', grid: rule, ticks: rule };
  /** @type {(at: number) => import('uplot').Series.PathBuilder | undefined} */
  const barPaths = (at) => {
    const width = 0.8 / ys.length;
    const unit = /** @type {import('uplot').Series.BarsPathBuilderFacetUnit} */ (1);
    const x0 = { unit, values: () => points.map((_, row) => row - 0.4 + at * width) };
    return uPlot.paths.bars?.({ disp: { x0, size: { unit, values: () => [width * 0.92] } } });
  };
  /** @type {import('uplot').Options} */
  const options = {
    width: element.clientWidth,
    height: 320,
    tzDate: (seconds) => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC'),
    scales: bars
      ? {
          x: { time: false, range: [-0.5, points.length - 0.5] },
          y: { range: (_, min, max) => uPlot.rangeNum(Math.min(0, min), Math.max(0, max), 0.1, true) },
        }
      : { x: { time: kind === 'time' } },
    axes: [
      bars
        ? {
            ...axis,
            grid: { show: false },
            space: 80,
            incrs: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 5000],
            values: (_, at) => at.map((each) => label(each).replace(/^(.{13}).{2,}$/su, '$1…')),
          }
        : axis,
      { ...axis, size: 70 },
    ],
    series: [
      { label: columns[x].name, value: (_, __, ___, at) => (at === null ? '' : label(at)) },
      ...ys.map((column, at) => ({
        label: columns[column].name,
        stroke: COLOURS[at],
        ...(bars
          ? { fill: COLOURS[at], paths: barPaths(at), points: { show: false } }
          : { width: 1.75, dash: DASHES[at % 3] }),
      })),
    ],
  };
  const data = ys.map((column) => points.map(({ values }) => numberOf(values[column])));
  return new uPlot(options, [points.map((point) => Number(point.x)), ...data], element);
}

/** @param {{ columns: Api.Column[], rows: Api.Row[], total: number }} props */
function Plot({ columns, rows, total }) {
  const kinds = kindsOf(columns, rows);
  const [x, setX] = useState(Math.max(0, kinds.includes('time') ? kinds.indexOf('time') : kinds.indexOf('text')));
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const isDark = useStore(dark);
  const numeric = [...kinds.keys()].filter((at) => kinds[at] === 'number' && at !== x);
  const ys = numeric.slice(0, COLOURS.length);
  // biome-ignore lint/correctness/useExhaustiveDependencies: all else derives from the rows, which never change
  useEffect(() => {
    const target = element.current;
    if (!target) return undefined;
    const chart = plot(target, { columns, rows, x, kind: kinds[x], ys }, isDark);
    const observer = new ResizeObserver(() => chart.setSize({ width: target.clientWidth, height: chart.height }));
    observer.observe(target);
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [x, isDark]);
  const omitted = [
    total > rows.length && `the first ${count(rows.length)} of ${count(total)} rows`,
    numeric.length > ys.length && `the first ${ys.length} of ${numeric.length} numeric columns`,
  ].filter(Boolean);
  const label = `Chart of ${ys.map((at) => columns[at].name).join(', ')} by ${columns[x].name}`;
  return html`${ys.length > 0 && html`<div class="chart" ref=${element} role="img" aria-label=${label}></div>`}
    ${!ys.length && html`<${Empty} title="A chart needs a numeric column besides its horizontal axis" />`}
    <div class="card-footer row">
      <span class="muted">${omitted.length > 0 && `The chart shows ${omitted.join(' and ')}.`}</span>
      <div class="actions"><span class="muted">Horizontal axis</span>
        <${Select} label="Horizontal axis" value=${String(x)}
          options=${columns.map(({ name }, at) => [String(at), name])}
          onValue=${(/** @type {string} */ at) => setX(Number(at))} />
      </div>
    </div>`;
}

/** @param {{ source: import('../log/view.js').Source, result: Api.ListResultsResponse_Result }} props */
export function Chart({ source: { run, task, attempt }, result: { id, columns, end } }) {
  const [query, setQuery] = useState(/** @type {import('../core/query.js').Query<Api.Row[]>} */ ({}));
  useEffect(() => {
    Promise.all([
      readRows({ run, task, attempt }, id),
      loadLibrary('uPlot.iife.min.js'),
      loadLibrary('uPlot.min.css'),
    ]).then(
      ([data]) => setQuery({ data }),
      (thrown) => setQuery({ error: asApiError(thrown) }),
    );
  }, [run, task, attempt, id]);
  return loaded(query, (rows) => html`<${Plot} columns=${columns} rows=${rows} total=${Number(end?.rows)} />`);
}
