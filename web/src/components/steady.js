// Keeps the rows of a live list in place while the user points at them or moves through them with the keyboard.
import { useRef, useState } from 'preact/hooks';
import { html } from '../core/html.js';

/** The list moves again when the user has been idle for this long. */
const HOLD_MS = 10_000;

/**
 * @param {Api.Run[]} runs
 * @param {string} [source] changes when the runs come from another query
 * @returns {[Api.Run[], (list: unknown) => unknown]} the runs to show, and a wrapper for the element that shows them
 */
export function useSteadyRuns(runs, source = '') {
  const [held, setHeld] = useState(false);
  const last = useRef({ source, runs, timer: 0 }).current;
  const keep = held && last.source === source;
  const shown = keep ? last.runs.map((old) => runs.find(({ id }) => id === old.id) ?? old) : runs;
  Object.assign(last, { source, runs: shown });
  const behind = shown.length !== runs.length || shown.some((run, at) => run !== runs[at]);
  const release = () => setHeld(false);
  /** @param {Event} event */
  function hold(event) {
    setHeld(!!(/** @type {Element} */ (event.target).closest('tbody, li')));
    clearTimeout(last.timer);
    last.timer = window.setTimeout(release, HOLD_MS);
  }
  return [
    shown,
    (list) => html`<div class="steady" onPointerMove=${hold} onKeyUp=${hold} onPointerLeave=${release}>
      ${list}${behind && html`<span class="tag tone-busy paused">Updates paused</span>`}
    </div>`,
  ];
}
