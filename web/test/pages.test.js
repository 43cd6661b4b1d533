import assert from 'node:assert/strict';
import { test } from 'node:test';

Object.assign(globalThis, {
  document: {
    querySelector: (selector) => (selector.startsWith('script') ? { src: 'http://server/ui/a/1/main.js' } : null),
  },
  location: new URL('http://server/ui/'),
  addEventListener() {},
});
const { api } = await import('../src/core/api.js');
const { send } = await import('../src/core/http.js');

test('a list has the items of all its pages', async (context) => {
  const pages = new Map([
    [null, { connections: [{ name: 'a' }], kinds: [{ name: 's3' }], nextPageToken: 'a b' }],
    ['a b', { connections: [{ name: 'b' }], nextPageToken: 'b' }],
    ['b', { connections: [{ name: 'c' }] }],
  ]);
  context.mock.method(globalThis, 'fetch', async (url) =>
    Response.json(pages.get(new URL(url, 'http://server').searchParams.get('pageToken'))),
  );

  const { connections, kinds } = await send(api.connections('team'));

  assert.deepEqual(connections, [{ name: 'a' }, { name: 'b' }, { name: 'c' }]);
  assert.deepEqual(kinds, [{ name: 's3' }]);
});
