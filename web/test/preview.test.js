import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forSummary, idOf, resolve } from '../src/preview/kinds.js';
import { decode } from '../src/preview/text.js';

const filesOf = (...ids) => ids.map((id) => ({ task: id[0], path: id.slice(2) }));

test('a summary begins with summary.md, and leaves out plain text and unknown types', () => {
  const files = filesOf('a/a.csv', 'a/b.PNG', 'a/c.md', 'a/d.txt', 'a/md', 'b/out/summary.md');
  assert.deepEqual(forSummary(files).map(idOf), ['b/out/summary.md', 'a/c.md', 'a/b.PNG', 'a/a.csv']);
});

test('a relative URL names a file of the same task, or the only one with its path', () => {
  const files = filesOf('a/#1/r.md', 'b/#1/x y.png', 'a/#1/x y.png', 'b/up.png', 'b/two.png', 'c/two.png');
  assert.equal(resolve('./x%20y.png?v=1', files[0], files), files[2]);
  assert.equal(resolve('../up.png', files[0], files), files[3]);
  for (const url of ['../two.png', '/up.png', '//localhost/up.png', 'http://localhost/up.png', '%', '#top', ''])
    assert.equal(resolve(url, files[0], files), undefined, url);
});

test('text is decoded as spreadsheets save it', () => {
  assert.deepEqual(decode(Buffer.from('\ufeffKöln'), false), { text: 'Köln', guessed: false });
  assert.deepEqual(decode(Buffer.from('\ufeffKöln', 'utf16le'), false), { text: 'Köln', guessed: false });
  assert.deepEqual(decode(Buffer.from('Köln', 'latin1'), false), { text: 'Köln', guessed: true });
  assert.deepEqual(decode(Buffer.from('öö').subarray(0, 3), true), { text: 'ö', guessed: false });
});

test('a summary begins with the last version of a file that several tasks wrote', () => {
  const files = filesOf('a/summary.md', 'b/summary.md');
  files[0].depth = 1;
  files[1].depth = 2;
  assert.deepEqual(forSummary(files).map(idOf), ['b/summary.md', 'a/summary.md']);
});
