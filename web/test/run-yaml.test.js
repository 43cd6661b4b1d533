import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toYaml } from '../src/run/yaml.js';

test('maps, lists and scripts are indented', () => {
  const job = { tasks: { a: { needs: ['b'], script: 'x\n\n  y\n', env: {} }, b: { sql: 'one\ntwo' } } };
  assert.equal(
    toYaml(job),
    'tasks:\n  a:\n    needs:\n      - b\n    script: |\n      x\n\n        y\n    env: {}\n  b:\n    sql: |-\n      one\n      two',
  );
});

test('text that YAML would read differently is quoted', () => {
  for (const text of ['', 'null', 'a: b', 'a #b', '*a', '- a', 'a ', ' a\nb', 'a\n\n', 'a\r\nb', '{a}', 'a\n\x1bb'])
    assert.equal(toYaml({ key: text }), `key: ${JSON.stringify(text)}`);
});
