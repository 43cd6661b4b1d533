import { useLayoutEffect, useRef } from 'preact/hooks';
import { useStore } from '../core/store.js';

/** More lines are read when the user is this near to an end of the window. */
const NEAR_PX = 600;

/** @param {Element} element */
const distanceToEnd = (element) => element.scrollHeight - element.scrollTop - element.clientHeight;

/**
 * How far a line is below the top of the view.
 * @param {Element} line
 */
const topOf = (line) => line.getBoundingClientRect().top - (line.parentElement?.getBoundingClientRect().top ?? 0);

/**
 * Scrolls a log after each render: to its end while following, to a newly linked line, and otherwise so that the
 * visible lines stay in place. Returns the properties for the element that holds the lines.
 * @param {import('./window.js').LogWindow} log
 * @param {string} position of the linked line
 * @param {(position: string) => void} onJump opens another window of the log
 */
export function useScrolling(log, position, onJump) {
  useStore(log.view);
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  const last = useRef({ scrollTop: 0, position, placed: false }).current;
  const element = /** @type {HTMLElement} */ (ref.current);

  /** Only the user's own scrolling starts or stops following. */
  const follows = () =>
    last.placed && element.scrollTop !== last.scrollTop
      ? distanceToEnd(element) < 2 && !!log.value.edges?.atEnd
      : log.view.value.following;
  /** @param {boolean} following */
  function measure(following) {
    if (!last.placed) return;
    last.scrollTop = element.scrollTop;
    log.setView({ top: element.scrollTop < NEAR_PX, bottom: distanceToEnd(element) < NEAR_PX, following });
  }

  // These describe the page before this render.
  const following = follows();
  const anchor = following
    ? undefined
    : [...(element?.children ?? [])].find((line) => /** @type {HTMLElement} */ (line).offsetTop >= element.scrollTop);
  const anchorTop = anchor ? topOf(anchor) : 0;

  useLayoutEffect(() => {
    if (!element || !log.value.edges) return;
    const linked = position && (!last.placed || position !== last.position);
    const line = linked && element.querySelector('.current');
    if (linked && last.placed && !line) return onJump(position);
    let shift = anchor?.isConnected ? topOf(anchor) - anchorTop : 0;
    if (line) {
      const top = topOf(line);
      if (!last.placed || top < 0 || top > element.clientHeight - 10) shift = top - element.clientHeight / 3;
    } else if (following) shift = distanceToEnd(element);
    // Any assignment would interrupt the animation of a page key or the wheel.
    if (Math.abs(shift) >= 1) element.scrollTop += shift;
    Object.assign(last, { position, placed: true });
    measure(following && !linked);
  });

  /** An animated scroll starts slowly, and a busy log would pull it back to the end. */
  const stopFollowing = () => element.scrollTop > 0 && measure(false);
  return {
    ref,
    onScroll: () => measure(follows()),
    onWheel: (/** @type {WheelEvent} */ event) => event.deltaY < 0 && stopFollowing(),
    /** @param {KeyboardEvent} event */
    onKeyDown(event) {
      if (event.key === 'PageUp' || event.key === 'ArrowUp') stopFollowing();
      if (event.shiftKey || (event.key !== 'Home' && event.key !== 'End')) return;
      event.preventDefault();
      onJump(event.key === 'Home' ? 'start' : '');
    },
  };
}
