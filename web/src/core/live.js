// Follows the cluster's change stream.
import { api } from './api.js';
import { asApiError, inProgress, loginRequired, open } from './http.js';
import { Store, sleep } from './store.js';

/** The server sends a message every 3 s. */
const SILENCE_MS_MAX = 8000;
const RECONNECT_MS_MAX = 3000;
const POLL_MS = 1000;

/** The latest message. */
export const changes = new Store(/** @type {Api.Changes} */ ({}));

/**
 * `no-quorum`: the server responds, but is cut off from its cluster. `behind`: the page is catching up.
 * `currentMs`: when the data was last current.
 */
export const connection = new Store({
  state: /** @type {'live' | 'behind' | 'offline' | 'no-quorum'} */ ('live'),
  currentMs: Date.now(),
});

let index = '';
let clockOffsetMs = 0;
let failures = 0;
let heardMs = Date.now();

// Only the window that was used last holds the stream open. Other visible windows read one message at a time.
const windows = new BroadcastChannel('signalbox-stream');
let polling = false;
windows.onmessage = () => {
  polling = true;
};
function claimStream() {
  polling = false;
  if (!document.hidden) windows.postMessage('');
}

const silentSince = (/** @type {number} */ ms) => Date.now() - ms > SILENCE_MS_MAX;

/** The time by the server's clock. */
export const now = () => Date.now() + clockOffsetMs;

/** Resolves when the tab is visible. A browser has six connections per server, so hidden tabs must hold none. */
export async function visible() {
  while (document.hidden) {
    await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true }));
  }
}

/**
 * Aborts when the tab is hidden.
 * @param {AbortController} controller
 */
export function abortWhenHidden(controller) {
  document.addEventListener('visibilitychange', () => controller.abort(), { once: true, signal: controller.signal });
}

/** @param {Api.Changes} message */
async function receive(message) {
  const wasLive = connection.value.state === 'live';
  // Reads may have failed, or come from an isolated server, while the connection was not live.
  const reset = message.reset || !index || (!wasLive && !message.stale);
  index = message.index ?? '0';
  failures = 0;
  heardMs = Date.now();
  if (message.time) clockOffsetMs = Date.parse(message.time) - heardMs;
  changes.set({ ...message, reset });
  if (message.stale) return connection.update({ state: 'no-quorum' });
  if (!wasLive) {
    connection.update({ state: 'behind' });
    // The queries start their reads in a timer.
    await sleep(50);
    await Promise.race([Promise.allSettled(inProgress), sleep(SILENCE_MS_MAX / 2)]);
  }
  connection.update({ state: 'live', currentMs: now() });
}

/**
 * Returns true if it has stopped because another window holds the stream.
 * @param {AbortController} controller
 */
async function readStream(controller) {
  const startMs = Date.now();
  // Unlike a timeout, this also counts the time that the computer has slept.
  const watchdog = setInterval(() => silentSince(Math.max(startMs, heardMs)) && controller.abort(), 500);
  try {
    const { body } = await open(api.changes(index), controller.signal);
    const reader = /** @type {NonNullable<typeof body>} */ (body).pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const events = (text + chunk.value).split('\n\n');
      text = events.pop() ?? '';
      for (const event of events) {
        const data = /^event: change$/m.test(event) && event.split('\n').find((line) => line.startsWith('data: '));
        if (data) await receive(JSON.parse(data.slice('data: '.length)));
        if (data && polling) return true;
      }
    }
    return false;
  } finally {
    clearInterval(watchdog);
    controller.abort();
  }
}

/** Keeps the stream open while the tab is visible, and resumes it on whichever server responds. */
export async function followChanges() {
  addEventListener('focus', claimStream);
  document.addEventListener('visibilitychange', () => {
    claimStream();
    if (silentSince(heardMs) && connection.value.state === 'live') connection.update({ state: 'behind' });
  });
  claimStream();
  while (loginRequired.value === null) {
    await visible();
    const controller = new AbortController();
    abortWhenHidden(controller);
    const first = !index;
    const outcome = await readStream(controller).catch(asApiError);
    if (document.hidden) continue;
    // The first call, which index.html preloads, returns only an index to start from.
    if (outcome === false && first && index) continue;
    if (outcome === true) {
      await sleep(POLL_MS);
      continue;
    }
    // A user without any role may not read the stream. The pages say so.
    if (outcome && outcome.code === 'SB-AUTH-403') connection.update({ state: 'live' });
    // Behind a load balancer, the first new connection usually succeeds.
    else if (failures > 0 || silentSince(heardMs)) connection.update({ state: 'offline' });
    await sleep(Math.min(RECONNECT_MS_MAX, 100 * 3 ** failures++));
  }
}
