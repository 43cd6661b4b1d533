const MINUTE_MS = 60_000;
const STEP_MS = 5 * MINUTE_MS;

/**
 * The periods that the overview and the run list offer.
 * @type {Record<string, { label: string, minutes: number, buckets: number }>}
 */
export const PERIODS = {
  '1h': { label: 'hour', minutes: 60, buckets: 12 },
  '24h': { label: '24 hours', minutes: 1440, buckets: 24 },
  '7d': { label: '7 days', minutes: 10_080, buckets: 28 },
};

/**
 * A period that ends now. `since` moves in steps of five minutes, so that a figure and the list that it links to agree.
 * Its chart has whole buckets from `chartStartMs` on, of which the last contains the present.
 * @param {string} name
 * @param {number} nowMs
 */
export function periodAt(name, nowMs) {
  const { minutes, buckets, label } = PERIODS[name];
  const bucketMs = (minutes / buckets) * MINUTE_MS;
  const since = new Date(Math.floor(nowMs / STEP_MS) * STEP_MS - minutes * MINUTE_MS).toISOString();
  return { label, since, buckets, bucketMs, chartStartMs: (Math.floor(nowMs / bucketMs) - buckets + 1) * bucketMs };
}
