// Holds a window of an attempt's log, and moves it as the user scrolls.
import { api } from '../core/api.js';
import { asApiError, send } from '../core/http.js';
import { abortWhenHidden, visible } from '../core/live.js';
import { Store, sleep } from '../core/store.js';
import { parseLine } from './ansi.js';

const FIRST_LINES = 250;
const PAGE_LINES = 500;
const CONTEXT_LINES = 60;
const LINES_MAX = 3000;
/** A page has at most 1 MiB, so a new page never displaces the visible lines. */
const CHARS_MAX = 2_500_000;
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

/** @typedef {{ top: boolean, bottom: boolean, following: boolean }} View `top`, `bottom`: that end is near */

/**
 * A style continues into the next line of the same stream, but not into a later search result.
 * @param {Api.LogWindow_Line[]} lines
 * @param {Line} [previous]
 * @param {boolean} [searched]
 * @returns {Line[]}
 */
export function parseLines(lines = [], previous = undefined, searched = false) {
  return lines.map((line) => {
    // A match may be in text that a carriage return would overwrite.
    const text = searched ? (line.text ?? '').replace(/\r+(?=[^\r])/g, ' ↵ ') : (line.text ?? '');
    const adjacent = previous?.stream === line.stream && Number(line.number ?? 0) <= Number(previous?.number ?? 0) + 1;
    previous = { ...line, ...parseLine(text, (adjacent && previous?.style) || {}) };
    return previous;
  });
}

/**
 * How many of the first lines fit into a window.
 * @param {Line[]} lines
 */
function fitting(lines) {
  let chars = 0;
  const end = lines.findIndex(({ text = '' }, at) => {
    chars += text.length;
    return at === LINES_MAX || chars > CHARS_MAX;
  });
  return end < 0 ? lines.length : end;
}

/** @extends {Store<LogState>} */
export class LogWindow extends Store {
  #run;
  #filter;
  #start;
  #closed = new AbortController();
  /** Aborts the read in progress. */
  #reading = new AbortController();
  /** @type {Store<View>} */
  view;

  /**
   * @param {string} run
   * @param {Api.ReadLogRequest} filter
   * @param {string} start a position; empty for the end
   */
  constructor(run, filter, start) {
    super({ lines: [], pending: [] });
    this.#run = run;
    this.#filter = filter;
    this.#start = start;
    this.view = new Store(/** @type {View} */ ({ top: false, bottom: false, following: !start }));
  }

  /** @param {View} view */
  setView(view) {
    if (JSON.stringify(view) === JSON.stringify(this.view.value)) return;
    const wanted = this.#wanted();
    this.view.set(view);
    // Lines for the end that the user has left could displace the visible ones.
    if (wanted !== this.#wanted()) this.#reading.abort();
  }

  #wanted() {
    const { edges } = this.value;
    const { top, bottom } = this.view.value;
    if (top && edges?.previous) return 'older';
    return bottom && !(edges?.atEnd && edges.complete) ? 'newer' : '';
  }

  close() {
    this.#closed.abort();
    this.#reading.abort();
    this.view.update({});
  }

  /** Reads until it is closed. */
  async open() {
    while (!this.#closed.signal.aborted) {
      await visible();
      if (this.#closed.signal.aborted) return;
      const reading = new AbortController();
      this.#reading = reading;
      abortWhenHidden(reading);
      try {
        await this.#step();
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

  async #step() {
    const { edges, error } = this.value;
    const wanted = this.#wanted();
    if (!edges) await this.#readAround(this.#start);
    else if (wanted === 'older') await this.#readOlder(edges);
    else if (wanted === 'newer') await this.#readNewer(edges);
    else if (error) this.update({ error: undefined });
    else return this.#moved();
    // Lets the view render the lines, and report its new position.
    await sleep(this.value.edges?.atEnd && this.#wanted() === 'newer' ? FOLLOW_GAP_MS : 20);
  }

  #moved() {
    return new Promise((resolve) => {
      const unsubscribe = this.view.subscribe(() => resolve(unsubscribe()));
    });
  }

  /** @param {Api.ReadLogRequest} range */
  #read(range) {
    return send(api.lines(this.#run, { ...this.#filter, limit: PAGE_LINES, ...range }), this.#reading.signal);
  }

  /** @param {string} position */
  async #readAround(position) {
    const [page, context] = await Promise.all([
      this.#read({ from: position, limit: FIRST_LINES }),
      position && position !== 'start' ? this.#read({ before: position, limit: CONTEXT_LINES }) : undefined,
    ]);
    // The user has scrolled up during a jump to the end.
    if (!position && this.value.edges && !this.view.value.following) return;
    const lines = this.#parse([...(context?.lines ?? []), ...(page.lines ?? [])]);
    const edges = { ...page, previous: (context ?? page).previous };
    this.set({ lines, pending: this.#parse(page.pending), edges, progress: page.progress });
  }

  /** @param {Api.LogWindow} edges */
  async #readOlder(edges) {
    const page = await this.#read({ before: edges.previous });
    const lines = [...this.#parse(page.lines), ...this.value.lines];
    const [dropped] = lines.splice(fitting(lines));
    this.set({
      lines,
      pending: dropped ? [] : this.value.pending,
      edges: { ...edges, previous: page.previous, ...(dropped && { next: dropped.position, atEnd: false }) },
      progress: page.progress,
    });
  }

  /** @param {Api.LogWindow} edges */
  async #readNewer(edges) {
    // After an error, a response that comes at once shows that the server is back.
    const waitSeconds = edges.atEnd && !this.value.error ? WAIT_SECONDS : 0;
    const page = await this.#read({ from: edges.next, waitSeconds });
    // The task writes faster than anyone reads. The skipped lines remain above the new window.
    if (!page.atEnd && this.view.value.following && !this.#filter.search) return this.#readAround('');
    const lines = [...this.value.lines, ...this.#parse(page.lines, this.value.lines.at(-1))];
    const dropped = lines.splice(0, lines.length - fitting([...lines].reverse()));
    const previous = dropped.length ? lines[0].position : edges.previous;
    this.set({ lines, pending: this.#parse(page.pending), edges: { ...page, previous }, progress: page.progress });
  }

  /**
   * @param {Api.LogWindow_Line[] | undefined} lines
   * @param {Line} [previous]
   */
  #parse(lines, previous) {
    return parseLines(lines, previous, !!this.#filter.search);
  }
}
