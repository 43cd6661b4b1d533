import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button, IconButton } from '../components/dialog.js';
import { Checkbox, SearchBox, Select } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api, downloadUrl } from '../core/api.js';
import { bytes, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';
import { useStore } from '../core/store.js';
import { drawLine } from './lines.js';
import { LogWindow, parseLines } from './window.js';

/** More lines are read when the user is this near to an end of the window. */
const NEAR_PX = 600;
const TAIL_LINES = 12;
const STREAMS = [['', 'Both streams'], 'stdout', 'stderr'];

/** @typedef {{ run: string, task: string, attempt: number }} Source */

/**
 * The last lines of a log.
 * @param {Source & { live?: boolean, quiet?: boolean }} props `quiet` shows nothing for an empty log
 */
export function LogTail({ run, task, attempt, live, quiet }) {
  const { data, error } = useQuery(api.lines(run, { task, attempt, limit: TAIL_LINES }), live ? 1000 : undefined);
  const lines = parseLines([...(data?.lines ?? []), ...(data?.pending ?? [])]);
  if (!lines.length)
    return error
      ? html`<${Problem} error=${error} />`
      : data && !quiet && html`<p class="padded muted">The log is empty.</p>`;
  return html`<div class="log tail" tabindex="0" role="group" aria-label="End of the log of ${task}">
    ${lines.map((line) => drawLine(line, { url: runHref(run, { task, attempt, line: line.position }) }))}
  </div>`;
}

/**
 * @param {import('./window.js').LogState} state
 * @param {boolean} searching
 */
function statusOf({ lines, edges, progress = 0, pending }, searching) {
  if (!edges) return searching ? 'Searching…' : 'Loading…';
  const whole = !edges.previous && edges.atEnd;
  if (searching) {
    const found = lines.length ? plural(lines.length, 'matching line') : 'No matching line';
    return whole ? found : `${found} so far; the search is at ${Math.round(progress * 100)} %`;
  }
  if (whole && !lines.length && !pending.length) return edges.complete ? 'The log is empty' : 'Waiting for output…';
  return bytes(edges.sizeBytes);
}

/**
 * Holds a few thousand real lines, so selecting, copying and the page keys work as in any text.
 * @param {{ source: Source, filter: string, position: string, onJump: (position: string) => void }} props
 */
function LogLines({ source: { run, task, attempt }, filter, position, onJump }) {
  const request = useMemo(() => /** @type {Api.ReadLogRequest} */ (JSON.parse(filter)), [filter]);
  const log = useMemo(() => new LogWindow(run, { task, attempt, ...request }), [run, task, attempt, request]);
  const state = useStore(log);
  const { lines, pending, edges, error } = state;
  const view = useRef(/** @type {HTMLElement | null} */ (null));
  const [start] = useState(position);
  const [following, setFollowing] = useState(!start);
  const placed = useRef(false);
  const shownPosition = useRef(start);
  const drawn = useMemo(() => /** @type {WeakMap<object, unknown>} */ (new WeakMap()), []);

  // The line at the top of the view stays in place when others are added or dropped above it.
  const anchor =
    view.current &&
    [...view.current.children].find(
      (child) => /** @type {HTMLElement} */ (child).offsetTop >= (view.current?.scrollTop ?? 0),
    );
  const anchorTop = anchor?.getBoundingClientRect().top ?? 0;
  const pinned = placed.current ? !!view.current && distanceToEnd(view.current) < 4 && following : !start;

  function measure() {
    const element = view.current;
    if (!element || !placed.current) return;
    log.setNear(element.scrollTop < NEAR_PX, distanceToEnd(element) < NEAR_PX);
    setFollowing(distanceToEnd(element) < 4 && !!log.value.edges?.atEnd);
  }
  useLayoutEffect(() => {
    log.open(start);
    return () => log.close();
  }, [log, start]);
  useLayoutEffect(() => {
    const element = view.current;
    if (!element || !edges) return;
    const current = element.querySelector('.current');
    if (pinned) element.scrollTop = element.scrollHeight;
    else if (!placed.current && current instanceof HTMLElement)
      element.scrollTop = current.offsetTop - element.clientHeight / 3;
    else if (anchor?.isConnected) element.scrollTop += anchor.getBoundingClientRect().top - anchorTop;
    // A link, or the browser's history, has led to a line outside the window.
    if (position !== shownPosition.current && position && !current) onJump(position);
    shownPosition.current = position;
    placed.current = true;
    measure();
  });

  /** @param {import('./window.js').Line} line */
  function draw(line) {
    const current = line.position === position;
    // Preact skips an element that it has rendered before.
    if (!current && drawn.has(line)) return drawn.get(line);
    const url = runHref(run, { task, attempt, line: line.position });
    const element = drawLine(line, { url, current, search: request.regex ? '' : request.search });
    if (!current) drawn.set(line, element);
    return element;
  }
  return html`<${Problem} error=${error} />
    <div class="log full" ref=${view} tabindex="0" role="group" aria-label="Log of ${task}" onScroll=${measure}>
      ${lines.map(draw)}${pending.map((line) => drawLine({ ...line, position: `pending-${line.position}` }, {}))}
    </div>
    <div class="card-footer row">
      <span class="muted" role="status">${!error && statusOf(state, !!request.search)}</span>
      <div class="actions">
        ${following && edges && !edges.complete && html`<span class="muted">Following</span>`}
        <${IconButton} icon="up" label="Go to the start" onClick=${() => onJump('start')} />
        <${Button} icon="down" onClick=${() => onJump('')}>${edges?.complete ? 'End' : 'Follow'}<//>
      </div>
    </div>`;
}

/** @param {HTMLElement} element */
const distanceToEnd = (element) => element.scrollHeight - element.scrollTop - element.clientHeight;

/** @param {Source} source */
export function LogViewer(source) {
  const { query } = useLocation();
  const [jumps, setJumps] = useState(0);
  const [search, stream, position] = ['q', 'stream', 'line'].map((name) => query.get(name) ?? '');
  const regex = query.has('regex');
  const filter = JSON.stringify({ search, regex: !!search && regex, ignoreCase: !!search, stream });
  /** @param {string} line */
  function onJump(line) {
    setParams({ line }, true);
    setJumps(jumps + 1);
  }
  return html`<div class="toolbar row">
      <${SearchBox} label="Search the log" value=${search} onValue=${(/** @type {string} */ q) => setParams({ q, line: null }, true)} />
      <${Checkbox} checked=${regex} onValue=${(/** @type {boolean} */ on) => setParams({ regex: on }, true)}>Regex<//>
      <div class="actions">
        <${Select} label="Stream" value=${stream} options=${STREAMS} onValue=${(/** @type {string} */ name) => setParams({ stream: name, line: null })} />
        <a class="button" download="${source.run}-${source.task}-${source.attempt}.log"
          href=${downloadUrl(source.run, 'logs', { task: source.task, attempt: source.attempt, stream })}><${Icon} name="download" />Download</a>
      </div>
    </div>
    <${LogLines} key="${filter} ${jumps}" source=${source} filter=${filter} position=${position} onJump=${onJump} />`;
}
