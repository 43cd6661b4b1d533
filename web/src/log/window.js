// Holds a window of an attempt's log, and moves it as the user scrolls.
import { api } from '../core/api.js';
import { asApiError, send } from '../core/http.js';
import { abortWhenHidden, visible } from '../core/live.js';
import { Store, sleep } from '../core/store.js';
import { parseLine } from './ansi.js';

const PAGE_LINES = 250;
const CONTEXT_LINES = 60;
const LINES_MAX = 3000;
const WAIT_SECONDS = 25;
const FOLLOW_GAP_MS = 150;

/** @typedef {Api.LogWindow_Line & { pieces: import('./ansi.js').Piece[], style: import('./ansi.js').Style }} Line */

/**
 * @typedef {object} LogState
 * @property {Line[]} lines
 * @property {Line[]} pending text without a line feed so far
 * @property {Api.LogWindow} [edges] where the window starts and ends; unset until it has been read
 * @property {number} [progress] of a search
 * @property {import('../core/http.js').ApiError} [error]
 */

/**
 * @param {Api.LogWindow_Line[]} lines
 * @param {import('./ansi.js').Style} style
 * @returns {Line[]}
 */
export function parseLines(lines = [], style = {}) {
  return lines.map((line, at) => {
    const parsed = parseLine(line.text ?? '', at && lines[at - 1].stream !== line.stream ? {} : style);
    style = parsed.style;
    return { ...line, ...parsed };
  });
}

/** @extends {Store<LogState>} */
export class LogWindow extends Store {
  #run;
  #filter;
  #closed = new AbortController();
  /** Aborts the read in progress. */
  #reading = new AbortController();
  /** Which ends of the window the user is near. */
  #near = new Store({ top: false, bottom: false });

  /**
   * @param {string} run
   * @param {Api.ReadLogRequest} filter
   */
  constructor(run, filter) {
    super({ lines: [], pending: [] });
    this.#run = run;
    this.#filter = filter;
  }

  /**
   * @param {boolean} top
   * @param {boolean} bottom
   */
  setNear(top, bottom) {
    const before = this.#near.value;
    if (top === before.top && bottom === before.bottom) return;
    this.#near.set({ top, bottom });
    // Stop waiting for new lines, and read the older ones.
    if (top && !before.top && this.value.edges?.atEnd && this.value.edges.previous) this.#reading.abort();
  }

  close() {
    this.#closed.abort();
    this.#reading.abort();
    this.#near.update({});
  }

  /**
   * Reads until it is closed.
   * @param {string} position where to start; empty for the end
   */
  async open(position) {
    while (!this.#closed.signal.aborted) {
      await visible();
      const reading = new AbortController();
      this.#reading = reading;
      abortWhenHidden(reading);
      try {
        await this.#step(position);
      } catch (thrown) {
        if (reading.signal.aborted) continue;
        const error = asApiError(thrown);
        this.update({ error });
        if (!error.transient) return;
        await sleep(1000);
      } finally {
        reading.abort();
      }
    }
  }

  /** @param {string} position */
  async #step(position) {
    const { edges } = this.value;
    const { top, bottom } = this.#near.value;
    if (!edges) await this.#readAround(position);
    else if (top && edges.previous) await this.#readOlder(edges);
    else if (bottom && !(edges.atEnd && edges.complete)) await this.#readNewer(edges);
    else return this.#moved();
    // Lets the view render the lines, and report its new position.
    await sleep(this.value.edges?.atEnd && !this.#near.value.top ? FOLLOW_GAP_MS : 20);
  }

  #moved() {
    return new Promise((resolve) => {
      const unsubscribe = this.#near.subscribe(() => resolve(unsubscribe()));
    });
  }

  /** @param {Api.ReadLogRequest} range */
  #read(range) {
    return send(api.lines(this.#run, { ...this.#filter, limit: PAGE_LINES, ...range }), this.#reading.signal);
  }

  /** @param {string} position */
  async #readAround(position) {
    const [page, context] = await Promise.all([
      this.#read({ from: position }),
      position && position !== 'start' ? this.#read({ before: position, limit: CONTEXT_LINES }) : undefined,
    ]);
    const lines = parseLines([...(context?.lines ?? []), ...(page.lines ?? [])]);
    const edges = { ...page, previous: (context ?? page).previous };
    this.set({ lines, pending: parseLines(page.pending), edges, progress: page.progress });
  }

  /** @param {Api.LogWindow} edges */
  async #readOlder(edges) {
    const page = await this.#read({ before: edges.previous });
    const lines = [...parseLines(page.lines), ...this.value.lines];
    const [dropped] = lines.splice(LINES_MAX);
    this.set({
      lines,
      pending: dropped ? [] : this.value.pending,
      edges: { ...edges, previous: page.previous, ...(dropped && { next: dropped.position, atEnd: false }) },
      progress: page.progress,
    });
  }

  /** @param {Api.LogWindow} edges */
  async #readNewer(edges) {
    const page = await this.#read({ from: edges.next, waitSeconds: edges.atEnd ? WAIT_SECONDS : 0 });
    // The task writes faster than anyone reads. The skipped lines remain above the new window.
    if (edges.atEnd && !page.atEnd && this.#near.value.bottom && !this.#filter.search) return this.#readAround('');
    const lines = [...this.value.lines, ...parseLines(page.lines, this.value.lines.at(-1)?.style)];
    const dropped = lines.splice(0, Math.max(0, lines.length - LINES_MAX));
    const previous = dropped.length ? lines[0].position : edges.previous;
    this.set({ lines, pending: parseLines(page.pending), edges: { ...page, previous }, progress: page.progress });
  }
}
