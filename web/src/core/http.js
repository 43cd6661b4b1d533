import { queryString, serverRoot } from './router.js';
import { Store, sleep } from './store.js';

/**
 * An API call that has not been sent. `response` only carries the type.
 * @template T
 * @typedef {{ method: string, url: string, body?: object, headers?: Record<string, string>, joinsPages?: boolean,
 *   response?: T }} Call
 */

const READ_TIMEOUT_MS = 70_000;
const WRITE_TRIES = 6;

/** Has the server's message once it has rejected the credentials, or '' if the user wants to log in. */
export const loginRequired = new Store(/** @type {string | null} */ (null));

/** When the user's token expires, if that is soon; otherwise ''. */
export const tokenExpiry = new Store('');

/** The calls in progress, except those that wait for news. @type {Set<Promise<unknown>>} */
export const inProgress = new Set();

export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {Api.Error} error
   */
  constructor(status, error) {
    super(error.message);
    this.status = status;
    this.code = error.code ?? '';
    /** The same call may succeed later. */
    this.transient = [0, 429, 502, 503, 504].includes(status);
  }
}

/** @param {unknown} thrown */
export const asApiError = (thrown) =>
  thrown instanceof ApiError ? thrown : new ApiError(0, { message: 'The server is not responding.' });

/** @type {(path: string, query?: object) => Call<any>} */
export const get = (path, query = {}) => ({ method: 'GET', url: `${serverRoot}v1/${path}${queryString(query)}` });

/** @type {(path: string, body?: object) => Call<any>} */
export const post = (path, body) => ({ ...get(path), method: 'POST', body });

/** @type {(path: string) => Call<any>} */
export const remove = (path) => ({ ...get(path), method: 'DELETE' });

/**
 * Sends a call, and returns its response if that is a success.
 * @param {Call<unknown>} call
 * @param {AbortSignal} signal
 */
export async function open({ method, url, body, headers }, signal) {
  const response = await fetch(url, {
    method,
    signal,
    body: body && JSON.stringify(body),
    headers: { ...(body && { 'Content-Type': 'application/json' }), ...headers },
  });
  const expiry = response.headers.get('Signalbox-Token-Expires');
  if (expiry && expiry !== tokenExpiry.value) tokenExpiry.set(expiry);
  if (response.ok) return response;
  // A proxy's error page is not JSON.
  const error = await response
    .json()
    .catch(() => ({ message: `The server responded with status ${response.status}.` }));
  if (response.status === 401 && !headers?.Authorization) loginRequired.set(error.message || 'it was rejected');
  throw new ApiError(response.status, error);
}

/**
 * Reads a response. With `joinsPages`, its lists also have the items of all further pages.
 * @param {Call<unknown>} call
 * @param {AbortSignal} signal
 */
async function read(call, signal) {
  const all = await (await open(call, signal)).json();
  while (call.joinsPages && all.nextPageToken) {
    const url = `${call.url}&pageToken=${encodeURIComponent(all.nextPageToken)}`;
    const page = await (await open({ ...call, url }, signal)).json();
    for (const [key, items] of Object.entries(page)) {
      if (Array.isArray(items)) all[key] = [...(all[key] ?? []), ...items];
    }
    all.nextPageToken = page.nextPageToken;
  }
  return all;
}

/**
 * @template T
 * @param {Call<T>} call
 * @param {AbortSignal} [signal]
 * @returns {Promise<T>}
 */
export async function send(call, signal) {
  const timeout = AbortSignal.timeout(READ_TIMEOUT_MS);
  const result = read(call, signal ? AbortSignal.any([signal, timeout]) : timeout);
  if (!/[?&]waitSeconds=|v1\/fetch$/.test(call.url)) inProgress.add(result);
  try {
    return await result;
  } catch (thrown) {
    throw asApiError(thrown);
  } finally {
    inProgress.delete(result);
  }
}

/**
 * Sends an idempotent call, and repeats it for about as long as an election takes.
 * @template T
 * @param {Call<T>} call
 * @returns {Promise<T>}
 */
export async function sendWithRetries(call) {
  for (let tries = 1; ; tries++) {
    try {
      return await send(call);
    } catch (thrown) {
      const { transient, status } = asApiError(thrown);
      if (!transient || status === 429 || tries === WRITE_TRIES) throw thrown;
      await sleep(400 * tries);
    }
  }
}

/**
 * Returns a function that adds a request id. Equal requests get the same id, so a repeated click starts nothing twice.
 * @returns {<T extends object>(request: T) => T & { requestId: string }}
 */
export function requestIds() {
  /** @type {Map<string, string>} */
  const ids = new Map();
  return (request) => {
    const key = JSON.stringify(request);
    const requestId = ids.get(key) ?? `ui-${crypto.getRandomValues(new Uint32Array(4)).join('-')}`;
    ids.set(key, requestId);
    return { ...request, requestId };
  };
}
