import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultAxis, pointsOf, tickLabel } from '../src/sql/series.js';
import { conversionOf, kindsOf, textOf } from '../src/sql/values.js';

const cell = (value) =>
  value === null ? { null: true } : typeof value === 'number' ? { double: value } : { string: value };

function chart(names, rows) {
  const points = pointsOf(
    names.map((name) => ({ name })),
    rows.map((row) => ({ values: row.map(cell) })),
    0,
  );
  const series = points.series.map(({ name, values }) => [name, ...points.xs.map((_, at) => textOf(values[at] ?? {}))]);
  return { ...points, series };
}

test('the logical type decides the kind of a column, and whether it is reported as text', () => {
  const types = ['DECIMAL(9,2)', 'DATE', 'BIGINT[]', 'OTHER[]', 'MAP(DATE, DATE)', undefined];
  const columns = types.map((logicalType) => ({ logicalType }));
  assert.deepEqual(kindsOf(columns, []), ['number', 'time', 'text', 'text', 'text', 'text']);
  assert.deepEqual(columns.map(conversionOf), ['', '', '', 'as text', 'as JSON text', '']);
  assert.deepEqual(kindsOf([{ logicalType: 'ANY' }], [{ values: [cell(1)] }]), ['number']);
});

test('each numeric column is a series with its exact values, in the order of the axis', () => {
  const { xs, series, notes } = chart(
    ['year', 'rate', 'note'],
    [
      [2021, 0.0003, 'b'],
      [2020, null, 'a'],
      [null, 1, 'c'],
    ],
  );
  assert.deepEqual(xs, [2020, 2021]);
  assert.deepEqual(series, [['rate', 'NULL', '0.0003']]);
  assert.deepEqual(notes, ['Rows without a value for year are left out.']);
});

test('a text column splits rows that share a horizontal value', () => {
  const { xs, series, notes } = chart(
    ['year', 'region', 'sum'],
    [
      [1, 'north', 5],
      [1, 'south', 6],
      [2, 'south', 7],
    ],
  );
  assert.deepEqual(xs, [1, 2]);
  assert.deepEqual(series, [
    ['north', '5', ''],
    ['south', '6', '7'],
  ]);
  assert.deepEqual(notes, []);
});

test('rows that nothing tells apart are all drawn, with a note', () => {
  const { labels, series, notes } = chart(
    ['shop', 'sum'],
    [
      ['a', 1],
      ['a', 2],
    ],
  );
  assert.deepEqual(labels, ['a', 'a']);
  assert.deepEqual(series, [['sum', '1', '2']]);
  assert.deepEqual(notes, ['Several rows have the same shop.']);
});

test('axis labels lose no digits', () => {
  assert.deepEqual([0.0001 * 3, 2020, -12_000_000, 12_345.6789].map(tickLabel), [
    '0.0003',
    '2020',
    '-12,000,000',
    '12,345.6789',
  ]);
});

test('the default chart has a period on its axis, and never as a series', () => {
  const drawn = (names, ...data) => {
    const columns = names.split(' ').map((name) => ({ name }));
    const rows = data.map((row) => ({ values: row.map(cell) }));
    const x = defaultAxis(columns, rows);
    return `${pointsOf(columns, rows, x).series.map(({ name }) => name)} by ${columns[x].name}`;
  };
  assert.equal(drawn('year weather count', [2012, 'sun', 1], [2012, 'fog', 2], [2013, 'sun', 3]), 'sun,fog by year');
  assert.equal(drawn('year weather count', [2012, 'sun', 1], [2012, 'fog', 2]), 'count by weather');
  assert.equal(drawn('id shop sales_per_day n', [1, 'a', 5, 1], [2, 'b', 6, 2]), 'sales_per_day,n by shop');
  assert.equal(drawn('film year', ['a', 1999], ['b', 2001]), 'year by film');
  assert.equal(drawn('n square', [1, 1], [2, 4]), 'square by n');
});

test('the text in a list differs from separators and NULL', () => {
  const values = ['a, b', "it's", null, 'NULL', ''].map(cell);
  assert.equal(textOf({ array: { values } }), "['a, b', 'it''s', NULL, 'NULL', '']");
});

test('the axis is the shortest period, or else an id, and ids are not drawn', () => {
  const axis = (...names) => {
    const rows = [1, 2].map((value) => ({ values: names.map(() => cell(value)) }));
    return names[
      defaultAxis(
        names.map((name) => ({ name })),
        rows,
      )
    ];
  };
  assert.equal(axis('year', 'month', 'revenue'), 'month');
  assert.equal(axis('revenue', 'store_id'), 'store_id');
  assert.deepEqual(chart(['customer', 'customerId', 'paid'], [['a', 1, 2]]).series, [['paid', '2']]);
});
