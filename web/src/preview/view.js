// Previews of a run's artifacts, for its summary and its list of files.
import { useLayoutEffect, useState } from 'preact/hooks';
import { Button } from '../components/dialog.js';
import { Icon } from '../components/icon.js';
import { Card, Code, loaded, Notice, Problem, Tabs } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api, downloadUrl } from '../core/api.js';
import { bytes, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { onRun, useQuery } from '../core/query.js';
import { hrefWith, useLocation } from '../core/router.js';
import { extensionOf, forSummary, idOf, kindOf } from './kinds.js';
import { markdown } from './markdown.js';
import { PAGE_BYTES_MAX, page } from './page.js';
import { MIB, Source } from './source.js';
import { table } from './tables.js';

/** @typedef {import('../core/html.js').Children} Children */
/** @typedef {(source: Source, update: (error?: unknown) => void) => Promise<Children>} Renderer */

const TABS_MAX = 8;

/** A server reads all artifacts of a task to send one, so larger ones wait for a click. */
const AUTOMATIC_BYTES_MAX = 64 * MIB;

/** @type {Renderer} */
const image = async (source, update) =>
  html`<div class="picture"><img src=${await source.image()} alt=${source.file.path}
    onError=${() => update(new Error('The file is not a valid image.'))} /></div>`;

/** @param {Source} source */
const text = async (source) => html`<${Code} text=${await source.lines(MIB / 4)} />`;

/** @param {Source} source */
const tableOrText = (source) =>
  table(source).catch((error) => {
    if (error.code !== 'SB-FILE-415' || extensionOf(source.file).endsWith('.gz')) throw error;
    source.notes.add('The file is shown as text, because it is not a table.');
    return text(source);
  });

/** @type {Record<string, { render: Renderer, bytesMax?: number }>} */
const VIEWS = {
  markdown: { render: markdown },
  html: { render: page, bytesMax: PAGE_BYTES_MAX },
  image: { render: image, bytesMax: 20 * MIB },
  csv: { render: tableOrText },
  binaryTable: { render: table },
  jsonLines: { render: tableOrText },
  text: { render: text },
};

/** @type {Renderer} */
async function render(source, update) {
  const view = VIEWS[kindOf(source.file) ?? ''];
  const size = Number(source.file.size ?? 0);
  /** @param {string} text */
  const message = (text) => html`<p class="padded muted">${text}</p>`;
  if (!size) return message('The file is empty.');
  if (!view) return message('This type of file has no preview.');
  if (size > (view.bytesMax ?? size))
    return message(`The file exceeds the ${bytes(view.bytesMax)} limit of a preview.`);
  return view.render(source, update);
}

/** @param {{ run: string, file: Api.Artifact, files: Api.Artifact[], chosen: boolean }} props */
function Content({ run, file, files, chosen }) {
  const [state, setState] = useState(/** @type {{ data?: Children, error?: any, notes?: string[] }} */ ({}));
  const [clicks, setClicks] = useState(0);
  // The server starts a process to read these.
  const cheap = kindOf(file) !== 'binaryTable' && Number(file.archive?.size) <= AUTOMATIC_BYTES_MAX;
  const wanted = chosen || cheap || clicks > 0;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key changes with the file's content
  useLayoutEffect(() => {
    if (!wanted) return undefined;
    const reading = new AbortController();
    const source = new Source(run, file, files, reading.signal);
    /** @param {object} change */
    const set = (change) =>
      reading.signal.aborted || setState((old) => ({ ...old, ...change, notes: [...source.notes] }));
    /** @param {unknown} error */
    const update = (error) => set(error ? { error, data: undefined } : {});
    setState({});
    render(source, update).then((data) => set({ data }), update);
    return () => reading.abort();
  }, [wanted, clicks]);
  const { task, path } = file;
  const load = html`<${Button} onClick=${() => setClicks(clicks + 1)}>${wanted ? 'Try again' : 'Show the preview'}<//>`;
  return html`<div class="preview">${wanted && loaded(state, (content) => content)}</div>
    <div class="card-footer row preview-footer">
      <span class="muted">${path} · ${bytes(file.size)} · from ${task}</span>
      <span role="status">${state.notes?.join(' ')}</span>
      <div class="actions">
        ${(!wanted || state.error) && load}
        <a class="button" download href=${downloadUrl(run, 'artifacts:download', { task, path })}>
          <${Icon} name="download" />Download
        </a>
      </div>
    </div>`;
}

/** @param {Parameters<typeof Content>[0]} props */
const content = (props) => html`<${Content} key="${idOf(props.file)} ${props.file.archive?.sha256}" ...${props} />`;

/** @param {{ run: string }} props */
export function Report({ run }) {
  const { data, error } = useQuery(api.artifacts(run, {}), onRun(run));
  const selected = useLocation().query.get('file');
  if (!data) return html`<${Problem} error=${error} />`;
  const { artifacts: files = [], nextPageToken } = data;
  const shown = forSummary(files).slice(0, TABS_MAX);
  const file = shown.find((each) => idOf(each) === selected) ?? shown[0];
  const names = shown.map(({ path = '' }) => path.slice(path.lastIndexOf('/') + 1));
  const tabs = shown.map((each, at) => {
    const unique = names.indexOf(names[at]) === names.lastIndexOf(names[at]);
    return [unique ? names[at] : idOf(each), hrefWith({ file: idOf(each) }), each === file];
  });
  const all = html`<a href=${runHref(run, { tab: 'files' })}>
    ${nextPageToken ? 'More than ' : ''}${plural(files.length, 'file')}
  </a>`;
  return html`<${Card} title="Artifacts" actions=${all}>
    ${tabs.length > 1 && html`<${Tabs} label="Artifacts" items=${tabs} />`}
    ${file && content({ run, file, files, chosen: idOf(file) === selected })}
  <//>`;
}

/** @param {{ run: string, id: string, files: Api.Artifact[] }} props */
export function Preview({ run, id, files }) {
  const file = files.find((each) => idOf(each) === id);
  useLayoutEffect(() => void (id && scrollTo(0, 0)), [id]);
  if (!file) return html`<${Notice}>The artifact ${id} is not in this list.<//>`;
  const close = html`<a href=${hrefWith({ file: null })}>Close the preview</a>`;
  return html`<${Card} title=${file.path} actions=${close}>${content({ run, file, files, chosen: true })}<//>`;
}
