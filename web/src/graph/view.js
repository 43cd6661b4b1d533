import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button, IconButton } from '../components/dialog.js';
import { Card } from '../components/layout.js';
import { labelOf, StateIcon, stateOf, toneOf } from '../components/state.js';
import { count, duration, elapsedMs, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { hrefWith, setParams, useLocation } from '../core/router.js';
import { collapse } from './groups.js';
import { layOut, NODE_HEIGHT } from './layout.js';

const NAME_CHARS_MAX = 28;
const CHAR_WIDTH = 7.3;
const MARGIN = 16;

/** The first view is never smaller than this, so that its names can be read. */
const READABLE_ZOOM = 0.72;

/** @param {string} name */
const shortened = (name) =>
  name.length > NAME_CHARS_MAX ? `${name.slice(0, 12)}…${name.slice(13 - NAME_CHARS_MAX)}` : name;

/** @param {import('./groups.js').Shown} node */
function detailOf({ task, size }) {
  if (size > 1) return `${count(size)} tasks ▸`;
  const last = task.attempts?.at(-1);
  if (!last?.endTime || !last.startTime) return task.state ? labelOf(stateOf(task)).toLowerCase() : task.kind;
  return `${duration(elapsedMs(last, 0) ?? 0)}${(last.number ?? 0) > 1 ? ` · ${last.number} tries` : ''}`;
}

/**
 * @param {import('./groups.js').Shown} node
 * @param {{ x: number, y: number, width: number }} box
 * @param {string | undefined} url
 */
function drawNode(node, { x, y, width }, url) {
  const state = stateOf(node.task);
  const left = state ? 33 : 12;
  return html`<${url ? 'a' : 'g'} key=${node.name} href=${url} class="node tone-${toneOf(state)}" transform="translate(${x} ${y})">
    <title>${node.name}${state && `: ${labelOf(state)}`}</title>
    ${node.size > 1 && html`<rect x="4" y="4" width=${width} height=${NODE_HEIGHT} rx="8" />`}
    <rect width=${width} height=${NODE_HEIGHT} rx="8" />
    ${state && html`<${StateIcon} state=${state} x="10" y="14" />`}
    <text x=${left} y="19">${shortened(node.name)}</text>
    <text class="detail" x=${left} y="34">${detailOf(node)}</text>
  <//>`;
}

/** @param {PointerEvent} event */
function pan(event) {
  if (event.pointerType === 'mouse' && event.buttons === 1) {
    /** @type {Element} */ (event.currentTarget).scrollBy(-event.movementX, -event.movementY);
  }
}

/** @param {{ tasks: Api.TaskGraph_Node[], taskHref?: (name: string) => string }} props */
export function Graph({ tasks, taskHref }) {
  const { query } = useLocation();
  const expanded = query.getAll('expand');
  const nodes = collapse(tasks, expanded);
  // A change of state only recolours the graph.
  const shape = JSON.stringify(
    nodes.map(({ name, needs }) => [needs, Math.max(128, 46 + Math.ceil(shortened(name).length * CHAR_WIDTH))]),
  );
  const layout = useMemo(() => {
    const parts = /** @type {[number[], number][]} */ (JSON.parse(shape));
    return layOut(
      parts.map(([needs]) => needs),
      parts.map(([, width]) => width),
    );
  }, [shape]);
  const [width, height] = [layout.width + 2 * MARGIN, layout.height + 2 * MARGIN];
  const view = useRef(/** @type {HTMLElement | null} */ (null));
  const [zoom, setZoom] = useState(0);
  const notable = ['FAILED', 'RUNNING']
    .map((state) => nodes.findIndex(({ task }) => task.state === state))
    .find((at) => at >= 0);
  const start = layout.boxes[notable ?? 0];
  /** The point of the graph to centre after the next render. */
  const centre = useRef(/** @type {number[] | null} */ (start ? [start.x + start.width / 2, start.y] : null));

  const fitting = () => Math.min(1, ((view.current?.clientWidth ?? 0) - 1) / width);
  useLayoutEffect(() => {
    const element = view.current;
    if (!zoom) return setZoom(Math.max(READABLE_ZOOM, fitting()));
    const [x, y] = centre.current ?? [];
    if (element && centre.current)
      element.scrollTo(x * zoom - element.clientWidth / 2, y * zoom - element.clientHeight / 2);
    centre.current = null;
  });
  /** @param {number} next */
  function zoomTo(next) {
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = /** @type {HTMLElement} */ (view.current);
    centre.current = [(scrollLeft + clientWidth / 2) / zoom, (scrollTop + clientHeight / 2) / zoom];
    setZoom(Math.min(2, Math.max(0.02, next)));
  }

  const actions = html`${expanded.length > 0 && html`<${Button} onClick=${() => setParams({ expand: null })}>Collapse groups<//>`}
    <${IconButton} icon="minus" label="Zoom out" onClick=${() => zoomTo(zoom / 1.4)} />
    <${IconButton} icon="plus" label="Zoom in" onClick=${() => zoomTo(zoom * 1.4)} />
    <${IconButton} icon="fit" label="Fit to width" onClick=${() => zoomTo(fitting())} />`;
  return html`<${Card} title=${html`Graph <span class="count">${plural(tasks.length, 'task')}</span>`} actions=${actions}>
    <div class="graph" ref=${view} tabindex="0" role="group" aria-label="Tasks and their dependencies" onPointerMove=${pan}>
      ${
        zoom > 0 &&
        html`<svg width=${width * zoom} height=${height * zoom} viewBox="${-MARGIN} ${-MARGIN} ${width} ${height}">
          <path class="edges" d=${layout.edges} />
          ${nodes.map((node, at) =>
            drawNode(
              node,
              layout.boxes[at],
              node.size > 1 ? hrefWith({ expand: [...expanded, node.name] }) : taskHref?.(node.name),
            ),
          )}
        </svg>`
      }
    </div>
  <//>`;
}
