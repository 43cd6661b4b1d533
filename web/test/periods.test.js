import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PERIODS, periodAt } from '../src/core/periods.js';

const at = (time) => Date.parse(`2026-01-31T${time}Z`);

test('a period starts at the same time for five minutes', () => {
  assert.equal(periodAt('1h', at('12:00:00')).since, '2026-01-31T11:00:00.000Z');
  assert.equal(periodAt('1h', at('12:04:59.999')).since, '2026-01-31T11:00:00.000Z');
  assert.equal(periodAt('24h', at('12:05:00')).since, '2026-01-30T12:05:00.000Z');
  assert.equal(periodAt('7d', at('12:09:00')).since, '2026-01-24T12:05:00.000Z');
});

test('a chart has aligned buckets, of which the last contains the present', () => {
  for (const [name, { minutes }] of Object.entries(PERIODS)) {
    for (const nowMs of ['00:00:00', '12:34:56', '23:59:59.999'].map(at)) {
      const { chartStartMs, buckets, bucketMs } = periodAt(name, nowMs);
      assert.equal(buckets * bucketMs, minutes * 60_000, name);
      assert.equal(chartStartMs % bucketMs, 0, name);
      assert.equal(Math.floor((nowMs - chartStartMs) / bucketMs), buckets - 1, name);
    }
  }
});
