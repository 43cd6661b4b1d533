import assert from 'node:assert/strict';
import { test } from 'node:test';
import { completions, quoted } from '../src/sql/names.js';

const TABLES = [
  { path: ['trips'], columns: ['id', 'Fare'] },
  { path: ['sales', 'order'], columns: ['id', 'total'] },
];
const offered = (before) => completions(TABLES, 'duckdb', before).map(({ value }) => value);

test('a name is quoted only if it must be', () => {
  assert.equal(quoted(['sales', 'a "b"'], 'postgresql'), 'sales."a ""b"""');
  assert.equal(quoted(['order'], 'mysql'), '`order`');
});

test('a qualifier narrows the completions', () => {
  assert.deepEqual(offered('from '), ['trips', 'sales."order"', 'id', '"Fare"', 'total']);
  assert.deepEqual(offered('from SALES.'), ['"order"']);
  assert.deepEqual(offered('select "order".'), ['id', 'total']);
  assert.deepEqual(offered('select t.'), ['id', '"Fare"', 'total']);
});
