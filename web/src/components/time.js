import { dateTime, duration, elapsedMs, relativeTime } from '../core/format.js';
import { html } from '../core/html.js';
import { now } from '../core/live.js';
import { Store, useStore } from '../core/store.js';

const seconds = new Store(0);
const minutes = new Store(0);
setInterval(() => {
  if (document.hidden) return;
  seconds.set(seconds.value + 1);
  if (seconds.value % 30 === 0) minutes.set(minutes.value + 1);
}, 1000);

/** The server's time. Renders again every second, or twice a minute. */
export function useNow(everySecond = false) {
  useStore(everySecond ? seconds : minutes);
  return now();
}

/** @param {{ time?: string }} props */
export function Time({ time }) {
  const timeMs = Date.parse(time ?? '');
  const nowMs = useNow(Math.abs(timeMs - now()) < 100_000);
  return time
    ? html`<time datetime=${time} title=${dateTime(time)}>${relativeTime(timeMs, nowMs)}</time>`
    : html`<span class="muted">—</span>`;
}

/** @param {{ span: { startTime?: string, endTime?: string } }} props */
export function Elapsed({ span }) {
  const ms = elapsedMs(span, useNow(!span.endTime));
  return ms === undefined ? html`<span class="muted">—</span>` : duration(ms);
}
