// Follows the cluster's change stream.
import { api } from './api.js';
import { asApiError, loginRequired, open } from './http.js';
import { Store, sleep } from './store.js';

/** The server sends a message every 3 s. */
const SILENCE_MS_MAX = 8000;
const RECONNECT_MS_MAX = 3000;

/** The latest message. */
export const changes = new Store(/** @type {Api.Changes} */ ({}));

/** `no-quorum`: the server responds, but is cut off from its cluster. `currentMs`: when the data was last current. */
export const connection = new Store({
  state: /** @type {'live' | 'offline' | 'no-quorum'} */ ('live'),
  currentMs: Date.now(),
});

let index = '';
let clockOffsetMs = 0;
let failures = 0;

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
function receive(message) {
  // Reads may have failed, or come from an isolated server, while the connection was not live.
  const reset = message.reset || !index || (connection.value.state !== 'live' && !message.stale);
  index = message.index ?? '0';
  failures = 0;
  if (message.time) clockOffsetMs = Date.parse(message.time) - Date.now();
  connection.update(message.stale ? { state: 'no-quorum' } : { state: 'live', currentMs: now() });
  changes.set({ ...message, reset });
}

/** @param {AbortController} controller */
async function readStream(controller) {
  let watchdog = setTimeout(() => controller.abort(), SILENCE_MS_MAX);
  try {
    const { body } = await open(api.changes(index), controller.signal);
    const reader = /** @type {NonNullable<typeof body>} */ (body).pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(watchdog);
      watchdog = setTimeout(() => controller.abort(), SILENCE_MS_MAX);
      const events = (text + chunk.value).split('\n\n');
      text = events.pop() ?? '';
      for (const event of events) {
        const data = /^event: change$/m.test(event) && event.split('\n').find((line) => line.startsWith('data: '));
        if (data) receive(JSON.parse(data.slice('data: '.length)));
      }
    }
  } finally {
    clearTimeout(watchdog);
    controller.abort();
  }
}

/** Keeps the stream open while the tab is visible, and resumes it on whichever server responds. */
export async function followChanges() {
  while (loginRequired.value === null) {
    await visible();
    const controller = new AbortController();
    abortWhenHidden(controller);
    const error = await readStream(controller).then(() => null, asApiError);
    if (document.hidden) continue;
    // A user without any role may not read the stream. The pages say so.
    if (error?.code === 'SB-AUTH-403') connection.update({ state: 'live' });
    // Behind a load balancer, the first new connection usually succeeds.
    else if (failures > 0) connection.update({ state: 'offline' });
    await sleep(Math.min(RECONNECT_MS_MAX, 100 * 3 ** failures++));
  }
}
