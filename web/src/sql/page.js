import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button, IconButton } from '../components/dialog.js';
import { Select, useNamespaces } from '../components/fields.js';
import { Card, Empty, loaded, PageHeader, Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { isLive, State } from '../components/state.js';
import { Elapsed } from '../components/time.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { asApiError, requestIds, sendWithRetries } from '../core/http.js';
import { onRun, useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';
import { can, fullName, session } from '../core/session.js';
import { Waiting } from '../run/summary.js';
import { quoted, readCatalog } from './catalog.js';
import { Editor } from './editor.js';
import { Results } from './results.js';

const DRAFT_KEY = 'signalbox-sql';
const TASK = 'sql';
const TABLES_LISTED_MAX = 300;

/** @typedef {import('../core/query.js').Query<import('./catalog.js').Catalog>} CatalogQuery */

/** @param {{ id: string, onError: (error: Error) => void }} props */
function Outcome({ id, onError }) {
  const query = useQuery(api.summary(id), onRun(id));
  const cancel = () => sendWithRetries(api.cancel(id, '')).catch(onError);
  return loaded(query, ({ run = {} }) => {
    const actions = html`${isLive(run.state) && html`<${Button} icon="stop" onClick=${cancel}>Cancel<//>`}<a href=${runHref(id)}>Run ${id}</a>`;
    return html`<${Card} title=${html`<${State} state=${run.state} /> <span class="count"><${Elapsed} span=${run} /></span>`} actions=${actions}>
      ${run.message && !isLive(run.state) && html`<pre class="padded message">${run.message}</pre>`}
      ${run.state === 'QUEUED' ? html`<${Waiting} run=${id} />` : html`<${Results} run=${id} task=${TASK} attempt=${0} />`}
    <//>`;
  });
}

/** @param {{ catalog: CatalogQuery, onReload: () => void, onPick: (name: string) => void }} props */
const Tables = ({ catalog, onReload, onPick }) =>
  html`<${Card} title="Tables" actions=${html`<${IconButton} icon="retry" label="Reload the tables" onClick=${onReload} />`}>
    <div class="catalog">
      ${loaded(catalog, (tables) =>
        tables.size
          ? html`${[...tables].slice(0, TABLES_LISTED_MAX).map(
              ([table, columns]) => html`<details key=${table}><summary>${table}</summary>
                ${[table, ...columns].map((name, at) => html`<button type="button" onClick=${() => onPick(name)}>${at ? name : html`<i>Insert the table's name</i>`}</button>`)}
              </details>`,
            )}${tables.size > TABLES_LISTED_MAX && html`<p class="muted">Completion also has the other ${tables.size - TABLES_LISTED_MAX} tables.</p>`}`
          : html`<p class="muted">No tables found.</p>`,
      )}
    </div>
  <//>`;

/**
 * @param {string} namespace
 * @param {Api.DataSource | undefined} source
 * @returns {[CatalogQuery, () => void]} the catalog, and a function that reads it again
 */
function useCatalog(namespace, source) {
  const [catalog, setCatalog] = useState(/** @type {CatalogQuery} */ ({}));
  const [reloads, setReloads] = useState(0);
  const { name, kind } = source ?? {};
  useEffect(() => {
    let current = reloads >= 0;
    setCatalog(name ? {} : { data: new Map() });
    if (name) {
      readCatalog(namespace, { name, kind }).then(
        (data) => current && setCatalog({ data }),
        (thrown) => current && setCatalog({ error: asApiError(thrown) }),
      );
    }
    return () => {
      current = false;
    };
  }, [namespace, name, kind, reloads]);
  return [catalog, () => setReloads(reloads + 1)];
}

/** @param {{ namespace: string, sources: Api.DataSource[], chooser: import('../core/html.js').Children }} props */
function Workbench({ namespace, sources, chooser }) {
  const { query } = useLocation();
  const datasource =
    query.get('source') ?? (sources.find(({ name }) => name === 'default') ?? sources[0])?.name ?? 'default';
  const source = sources.find(({ name }) => name === datasource);
  const [catalog, reload] = useCatalog(namespace, source);
  const editor = useRef(/** @type {import('./editor.js').AceEditor | null} */ (null));
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: Error }} */ ({}));
  const withId = useRef(requestIds());
  const kind = source?.kind;
  const names = useMemo(() => {
    /** @type {(name: string, meta: string) => import('ace-builds').Ace.Completion} */
    const entry = (name, meta) => ({ caption: name, value: quoted(name, kind), meta, score: 100 });
    const tables = catalog.data ?? new Map();
    return [
      ...[...tables.keys()].map((name) => entry(name, 'table')),
      ...[...new Set([...tables.values()].flat())].map((name) => entry(name, 'column')),
    ];
  }, [catalog, kind]);

  async function run() {
    const text = editor.current?.getSelectedText().trim() || editor.current?.getValue();
    if (!text?.trim() || state.busy) return;
    setState({ busy: true });
    try {
      const spec = { name: fullName(namespace, 'query'), tasks: [{ name: TASK, sql: { text, datasource } }] };
      setParams({ run: (await sendWithRetries(api.submit(withId.current({ spec })))).id }, true);
      withId.current = requestIds();
      setState({});
    } catch (thrown) {
      setState({ error: asApiError(thrown) });
    }
  }
  /** @param {string} name */
  function insert(name) {
    editor.current?.insert(quoted(name, kind));
    editor.current?.focus();
  }

  const id = query.get('run');
  const options = sources.map(({ name = '', kind }) => [name, `${name} (${kind})`]);
  return html`<div class="workbench"><div class="stack">
    <${Card}>
      <div class="toolbar row">
        <${Button} kind="primary" icon="play" disabled=${state.busy} onClick=${run}>Run<//>
        <span class="muted wide"><kbd>Ctrl</kbd> <kbd>Enter</kbd> runs the selection, or everything</span>
        <div class="actions">${chooser}
          <${Select} label="Data source" value=${datasource} options=${options} onValue=${(/** @type {string} */ name) => setParams({ source: name })} />
        </div>
      </div>
      <${Editor} initial=${sessionStorage.getItem(DRAFT_KEY) ?? ''} names=${names} onRun=${run}
        onChange=${(/** @type {string} */ text) => sessionStorage.setItem(DRAFT_KEY, text)}
        onReady=${(/** @type {import('./editor.js').AceEditor} */ created) => {
          editor.current = created;
        }} />
    <//>
    <${Problem} error=${state.error} />
    ${
      id
        ? html`<${Outcome} key=${id} id=${id} onError=${(/** @type {Error} */ error) => setState({ error })} />`
        : html`<${Card}><${Empty} title="Results appear here" command="SELECT range AS n, n * n AS square FROM range(20);">Each program is a run, so its results stay available. Try:<//><//>`
    }
  </div><${Tables} catalog=${catalog} onReload=${reload} onPick=${insert} /></div>`;
}

export function SqlPage() {
  const granted = (session.value.user?.grants ?? [])
    .map(({ namespace = '' }) => namespace)
    .filter((name) => name !== '*');
  const namespaces = [...new Set(['default', ...granted, ...useNamespaces()])].filter((name) => can('runner', name));
  const namespace = useLocation().query.get('namespace') ?? namespaces[0];
  const sources = useQuery(namespace ? api.dataSources(namespace) : null);
  const chooser = html`<${Select} label="Namespace" value=${namespace} options=${namespaces}
    onValue=${(/** @type {string} */ name) => setParams({ namespace: name, source: null })} />`;
  return html`<${PageHeader} title="SQL" />
    ${
      namespace
        ? loaded(
            sources,
            ({ dataSources = [] }) =>
              html`<${Workbench} namespace=${namespace} sources=${sources.outdated ? [] : dataSources} chooser=${chooser} />`,
          )
        : html`<${Card}><${Empty} title="Running SQL needs the runner role">You can still read the results of other runs.<//><//>`
    }`;
}
