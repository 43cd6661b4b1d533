import { useMemo } from 'preact/hooks';
import { Button, IconButton } from '../components/dialog.js';
import { Filter } from '../components/fields.js';
import { Card } from '../components/layout.js';
import { labelOf, StateIcon, stateOf, toneOf } from '../components/state.js';
import { count, duration, elapsedMs, firstLine, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { hrefWith, setParams, useLocation } from '../core/router.js';
import { fold, isFolded } from './folding.js';
import { collapse } from './groups.js';
import { labelsOf, ownName, titleOf } from './labels.js';
import { layOut, NODE_HEIGHT } from './layout.js';
import { around, failedChecks, withChecks } from './models.js';
import { frameOf, isTiled, tilesOf } from './tiles.js';
import { useViewport } from './viewport.js';

/** @typedef {import('../core/html.js').Children} Children */
/** @typedef {{ x: number, y: number, width: number }} Box */
/** @typedef {(zoom: number, isNear: (box: Box) => boolean) => Children} DrawNodes */

const CHAR_WIDTH = 7.3;
const MARGIN = 16;

/** For a wider graph, the page takes the whole window. */
const PAGE_WIDTH = 1300;

/** A larger graph draws only the nodes near the view, and no text where it is too small to read. */
const DRAWN_NODES_MAX = 1200;
const TEXT_ZOOM_MIN = 0.3;

/** Fits the second line of a dbt node. */
const MODEL_WIDTH_MIN = 196;

/** @param {string} label */
const widthOf = (label, widthMin = 128) => Math.max(widthMin, 46 + Math.ceil(label.length * CHAR_WIDTH));

/**
 * Without the tasks that only stand for a nested job.
 * @param {import('./groups.js').Shown} node
 */
const failuresOf = ({ items }) =>
  items.filter(({ state, attempts, childOf }) => state === 'FAILED' && (childOf || attempts?.length));

/** @param {import('./groups.js').Shown} node */
function detailOf(node) {
  const { task, size } = node;
  const failed = failuresOf(node).length;
  if (size > 1 && failed) return `${count(failed)} of ${count(size)} failed`;
  if (size > 1) return `${count(size)} tasks ▸`;
  if (!task.childOf) return outcomeOf(task);
  const { checks = [], kind, state, upstreamFailed } = task;
  if (failedChecks(task).length) return `${failedChecks(task).length} of ${plural(checks.length, 'test')} failed`;
  const tests = checks.length > 0 && !upstreamFailed && plural(checks.length, 'test');
  return [kind, state && outcomeOf(task), hasWarning(task) ? 'warning' : tests].filter(Boolean).join(' · ');
}

/** @param {import('./models.js').Node} task */
const hasWarning = (task) =>
  task.state === 'SUCCEEDED' && [task, ...(task.checks ?? [])].some(({ warning }) => warning);

/** @param {Api.TaskGraph_Node} task */
function outcomeOf(task) {
  if (task.reused) return 'reused';
  const last = task.attempts?.at(-1);
  if (!last?.endTime || !last.startTime) return task.state ? labelOf(task.state).toLowerCase() : task.kind;
  return `${duration(elapsedMs(last, 0) ?? 0)}${(last.number ?? 0) > 1 ? ` · ${last.number} tries` : ''}`;
}

/**
 * @param {import('./groups.js').Shown} node
 * @param {Box} box
 * @param {string | undefined} url
 * @param {string | undefined} text
 */
function drawNode(node, { x, y, width }, url, text) {
  const state = hasWarning(node.task) ? 'WARNING' : stateOf(node.task);
  const isInput = node.size <= 1 && ['source', 'seed'].includes(node.task.kind ?? '');
  const left = state ? 33 : 12;
  const { groupPath, description, label } = node.size > 1 ? {} : node.task;
  return html`<${url ? 'a' : 'g'} key=${node.name} href=${url} class="node tone-${toneOf(state)}"
    transform="translate(${x} ${y})">
    <title>${titleOf({ name: node.name, label })}${state && `: ${labelOf(state)}`}${node.size > 1 && failuresOf(node).length > 0 && ` (${detailOf(node)})`}${groupPath && `\nGroup: ${groupPath}`}${description && `\n${firstLine(description)}`}</title>
    ${node.size > 1 && html`<rect x="4" y="4" width=${width} height=${NODE_HEIGHT} rx="8" />`}
    <rect width=${width} height=${NODE_HEIGHT} rx=${isInput ? NODE_HEIGHT / 2 : 8} />
    ${state && html`<${StateIcon} state=${state} x="10" y="14" />`}
    <text x=${left} y="19">${text}</text>
    <text class="detail" x=${left} y="34">${detailOf(node)}</text>
  <//>`;
}

/**
 * Draws the nodes without text, as one path for each colour.
 * @param {import('./groups.js').Shown[]} nodes
 * @param {Box[]} boxes
 */
function drawOverview(nodes, boxes) {
  /** @type {Record<string, string>} */
  const paths = {};
  for (const [at, { x, y, width }] of boxes.entries()) {
    const tone = toneOf(stateOf(nodes[at].task));
    paths[tone] = `${paths[tone] ?? ''}M${x} ${y}h${width}v${NODE_HEIGHT}h${-width}z`;
  }
  return Object.entries(paths).map(([tone, d]) => html`<path class="tone-${tone}" fill="var(--solid)" d=${d} />`);
}

/**
 * The index of the node to show first: one that has failed by itself, or else a running one.
 * @param {import('./groups.js').Shown[]} nodes
 * @param {string} [group] the group that was opened last
 */
function notableOf(nodes, group) {
  const candidates = nodes.filter(
    ({ task }) =>
      group && (task.group === group || (`${task.groupPath}/`.startsWith(group) && isFolded({ name: group }))),
  );
  const among = candidates.length ? candidates : nodes;
  /** @param {string} state */
  const find = (state) =>
    among.find(({ task }) => task.state === state && task.childOf) ??
    among.find(({ task, size }) => task.state === state && (task.attempts || size > 1));
  return nodes.indexOf(find('FAILED') ?? find('RUNNING') ?? among[0]);
}

/** @param {{ name: string, needs: number[], width?: number, height?: number }[]} nodes */
export function useLayout(nodes, widthMin = 128, keepImplied = false) {
  // A change of state only recolours the graph.
  const shape = JSON.stringify([
    nodes.map(({ needs }) => needs),
    nodes.map(({ name, width }) => width ?? widthOf(name, widthMin)),
    keepImplied,
    nodes.map(({ height }) => height),
  ]);
  return useMemo(() => layOut(.../** @type {Parameters<typeof layOut>} */ (JSON.parse(shape))), [shape]);
}

/**
 * A card in which a graph can be zoomed and dragged. When `subject` changes, the view moves to the node `notable`.
 * @param {{ title: Children, actions: Children, label: string, layout: ReturnType<typeof layOut>, subject: string,
 *   notable: number, draw: DrawNodes, children?: Children }} props
 */
export function Canvas({ title, actions, label, layout, subject, notable, draw, children }) {
  const [width, height] = [layout.width + 2 * MARGIN, layout.height + 2 * MARGIN];
  const { x = 0, y = 0, width: boxWidth = 0 } = layout.boxes[notable] ?? {};
  const focus = [MARGIN + x + boxWidth / 2, MARGIN + y + NODE_HEIGHT / 2];
  const { zoom, zoomTo, fitting, isNear, props } = useViewport(width, subject, focus);
  const toggleFullScreen = () =>
    document.fullscreenElement ? document.exitFullscreen() : props.ref.current?.closest('.card')?.requestFullscreen();
  const controls = html`${actions}<div class="row zoom">
    <${IconButton} icon="minus" label="Zoom out" onClick=${() => zoomTo(zoom / 1.4)} />
    <${IconButton} icon="plus" label="Zoom in" onClick=${() => zoomTo(zoom * 1.4)} />
    <${IconButton} icon="width" label="Fit to width" onClick=${() => zoomTo(fitting())} />
    ${document.fullscreenEnabled && html`<${IconButton} icon="fit" label="Full screen" onClick=${toggleFullScreen} />`}
  </div>`;
  return html`<${Card} title=${title} actions=${controls}>
    <div class="graph ${width > PAGE_WIDTH ? 'large' : ''}" tabindex="0" role="group" aria-label=${label} ...${props}>
      ${
        zoom > 0 &&
        html`<svg width=${width * zoom} height=${height * zoom} viewBox="${-MARGIN} ${-MARGIN} ${width} ${height}">
          <path class="edges" d=${layout.edges} />${draw(zoom, isNear)}
        </svg>`
      }
    </div>
    ${children}
  <//>`;
}

/**
 * The nodes to draw, their layout, and the frames around the items of opened loops.
 * @param {Api.TaskGraph_Node[]} tasks
 * @param {string[]} expanded
 * @param {boolean} folds whether the `group` keys apply
 */
function useNodes(tasks, expanded, folds) {
  const tiled = expanded.filter((name) => isTiled(tasks, name));
  const collapsed = collapse(
    tasks,
    expanded.filter((name) => !tiled.includes(name)),
  );
  const groups = folds ? fold(collapsed, expanded) : collapsed;
  const short = labelsOf(tasks.map(ownName)).map((name, at) =>
    titleOf({ name, label: labelsOf([tasks[at].label ?? ''])[0] }),
  );
  const labels = new Map(tasks.map(({ name }, at) => [name, short[at]]));
  const textOf = (name = '') => labels.get(name) ?? labelsOf([name])[0];
  /** @type {(task: Api.TaskGraph_Node) => number} */
  const taskWidth = ({ name, childOf }) => widthOf(textOf(name), childOf ? MODEL_WIDTH_MIN : undefined);
  const frames = groups.map(({ name, items }) =>
    tiled.includes(name) ? frameOf(items.length, Math.max(...items.map(taskWidth))) : undefined,
  );
  const layout = useLayout(
    groups.map(({ name, needs, size, task }, at) => ({
      name,
      needs,
      width: size > 1 ? widthOf(textOf(name), 156) : taskWidth(task),
      ...frames[at],
    })),
    undefined,
    // A model's edges say what it reads, so none is redundant.
    groups.some(({ task, size }) => task.childOf && size <= 1),
  );
  const placed = frames.flatMap((frame, at) =>
    frame
      ? tilesOf(groups[at], frame, layout.boxes[at])
      : /** @type {ReturnType<typeof tilesOf>} */ ([[groups[at], layout.boxes[at]]]),
  );
  return {
    textOf,
    nodes: placed.map(([node]) => node),
    layout: { ...layout, boxes: placed.map(([, box]) => box) },
    frames: frames.flatMap((frame, at) =>
      frame ? html`<rect class="frame" ...${layout.boxes[at]} height=${frame.height} rx="14" />` : [],
    ),
  };
}

/** @param {{ tasks: Api.TaskGraph_Node[], taskHref?: (name: string) => string }} props */
export function Graph({ tasks, taskHref }) {
  const { query } = useLocation();
  const [expanded, search] = [query.getAll('expand'), query.get('model') ?? ''];
  const part = useMemo(
    () => (search ? around(withChecks(tasks), search) : { nodes: withChecks(tasks) }),
    [tasks, search],
  );
  const open = search ? [...new Set(part.nodes.map(({ group = '' }) => group))] : expanded;
  const { nodes, layout, frames, textOf } = useNodes(part.nodes, open, !search);
  const failed = tasks.some(({ state }) => state === 'FAILED');
  const large = nodes.length > DRAWN_NODES_MAX;

  /** @param {import('./groups.js').Shown} node */
  function urlOf(node) {
    if (node.size <= 1) {
      // A source is not a task, but its tests are.
      const name = node.name.includes('.source:')
        ? (failedChecks(node.task)[0] ?? node.task.checks?.[0])?.name
        : node.name;
      return name && taskHref?.(name);
    }
    const [failure] = isFolded(node) ? [] : failuresOf(node);
    if (failure?.childOf) return hrefWith({ model: ownName(failure) });
    return failure && taskHref
      ? `${taskHref(failure.name ?? '')}&state=FAILED`
      : hrefWith({ expand: [...expanded, node.name] });
  }
  /** @type {DrawNodes} */
  function draw(zoom, isNear) {
    if (large && zoom < TEXT_ZOOM_MIN) return drawOverview(nodes, layout.boxes);
    const near = nodes.flatMap((node, at) =>
      large && !isNear(layout.boxes[at]) ? [] : drawNode(node, layout.boxes[at], urlOf(node), textOf(node.name)),
    );
    return [frames, near];
  }
  const title = html`Graph <span class="count">${search ? `${plural(nodes.length, 'node')} near the match` : plural(tasks.length, 'task')}</span>`;
  const closed = nodes.filter(({ size }) => size > 1).map(({ name }) => name);
  const actions = expanded.length
    ? html`<${Button} onClick=${() => setParams({ expand: null })}>Collapse groups<//>`
    : closed.length > 0 && html`<${Button} onClick=${() => setParams({ expand: closed })}>Expand groups<//>`;
  const finder =
    tasks.some(({ childOf }) => childOf) && html`<div><${Filter} name="model" label="Find a model or step" /></div>`;
  const notable = search ? nodes.findIndex(({ name }) => name === part.first) : notableOf(nodes, expanded.at(-1));
  return html`<${Canvas} title=${title} actions=${[finder, !search && actions]} label="Tasks and their dependencies" layout=${layout}
    subject="${failed} ${expanded} ${search}" notable=${notable} draw=${draw} />`;
}
