import { useEffect, useRef, useState } from 'preact/hooks';
import { Button, IconButton, openDialog } from '../components/dialog.js';
import { Select, useNamespaces } from '../components/fields.js';
import { Card, Empty, loaded, Notice, PageHeader, Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { isLive, State } from '../components/state.js';
import { Elapsed } from '../components/time.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { asApiError, requestIds, sendWithRetries } from '../core/http.js';
import { onRun, useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';
import { can, canOn, fullName, namespaceOf, session } from '../core/session.js';
import { Waiting } from '../run/summary.js';
import { useCatalog } from './catalog.js';
import { Editor } from './editor.js';
import { History } from './history.js';
import { completions, quoted } from './names.js';
import { NodeQuery } from './node-query.js';
import { Results } from './results.js';

const DRAFT_KEY = 'signalbox-sql';
/** The run that the draft belongs to. */
const DRAFT_RUN_KEY = 'signalbox-sql-run';
const TASK = 'sql';
const CHAIN_TASK = /\.\d+-(sql|export|run|import)$/;
const TABLES_LISTED_MAX = 300;
const CHANGES_TABLES = /\b(create|drop|alter|rename|import|into)\b/i;
const NO_SOURCES = 'The policy of this namespace allows no named data source. Ask a cluster admin to allow one.';
const EXAMPLE = 'SELECT range AS n, n * n AS square FROM range(20);';

/** @typedef {import('./editor.js').AceEditor} AceEditor */
/** @typedef {import('./catalog.js').Catalog} Catalog */

/**
 * The results of a program with TO RUN, which is a chain of tasks.
 * @param {{ id: string, failure: string | false | undefined }} props
 */
function Chain({ id, failure }) {
  return loaded(useQuery(api.getRun(id), onRun(id)), ({ tasks = [] }) => {
    const started = tasks.filter(({ attempts }) => attempts?.length);
    return started.map(({ name, kind, state }, at) => {
      const own = at === started.length - 1 && failure;
      if (kind === 'sql') return html`<${Results} key=${name} run=${id} task=${name} attempt=${0} failure=${own} />`;
      return html`<div class="statement" key=${name}>
        <div class="toolbar row">
          <strong>TO RUN</strong><${State} state=${state} />
          <div class="actions"><a href=${runHref(id, { task: name })}>Container log</a></div>
        </div>
        ${own && html`<pre class="padded message">${own}</pre>`}
      </div>`;
    });
  });
}

/** @param {{ id: string, onEnd?: () => void }} props */
function Outcome({ id, onEnd }) {
  const query = useQuery(api.summary(id), onRun(id));
  const [error, setError] = useState(/** @type {Error | undefined} */ (undefined));
  const live = isLive(query.data?.run?.state ?? 'QUEUED');
  useEffect(() => void (live || onEnd?.()));
  const cancel = () => sendWithRetries(api.cancel(id, '')).catch(setError);
  return loaded(query, ({ run = {}, results }) => {
    const title = html`<${State} state=${run.state} /> <span class="count"><${Elapsed} span=${run} /></span>`;
    const actions = html`
      ${live && canOn('runner', run.name) && html`<${Button} icon="stop" onClick=${cancel}>Cancel<//>`}
      <a href=${runHref(id)}>Run ${id}</a>`;
    const task = results?.[0]?.name;
    const failure = !live && run.message;
    const chain = results?.some(({ name }) => CHAIN_TASK.test(name ?? ''));
    return html`<${Card} title=${title} actions=${actions}><${Problem} error=${error} />
      ${chain && html`<${Chain} id=${id} failure=${failure} />`}
      ${task && !chain && html`<${Results} run=${id} task=${task} attempt=${0} failure=${failure} />`}
      ${!task && (live ? html`<${Waiting} run=${id} />` : html`<pre class="padded message">${run.message}</pre>`)}
    <//>`;
  });
}

/** @param {{ catalog: Catalog, onReload: () => void, onPick: (path: string[]) => void }} props */
function Tables({ catalog, onReload, onPick }) {
  /** @param {import('./names.js').Table} table */
  const draw = ({ path, columns }) => html`<details key=${path.join('.')}><summary>${path.join('.')}</summary>
    <button type="button" onClick=${() => onPick(path)}><i>Insert the table's name</i></button>
    ${columns.map((name) => html`<button type="button" onClick=${() => onPick([name])}>${name}</button>`)}
  </details>`;
  const reload = html`<${IconButton} icon="retry" label="Reload the tables" onClick=${onReload} />`;
  return html`<${Card} title="Tables" actions=${reload}><div class="catalog">
    ${loaded(catalog, (tables) => {
      const more = tables.length - TABLES_LISTED_MAX;
      const note = more > 0 ? `Completion also has the other ${more} tables.` : !tables.length && 'No tables found.';
      return html`${tables.slice(0, TABLES_LISTED_MAX).map(draw)}${note && html`<p class="muted">${note}</p>`}`;
    })}
  </div><//>`;
}

/**
 * Shows the program, namespace and data source of the run in the URL, or else the draft. Only typing changes the draft.
 * @param {string | null} id
 * @param {AceEditor | undefined} editor
 * @returns {(text: string) => void} saves what the user has typed
 */
function useDraft(id, editor) {
  const other = id && id !== sessionStorage.getItem(DRAFT_RUN_KEY) ? id : '';
  const { data } = useQuery(other ? api.getRun(other) : null);
  const shown = useRef({ run: '', loading: false }).current;
  useEffect(() => {
    const sql = data?.id === other ? data.spec?.tasks?.find((task) => task.sql)?.sql : undefined;
    if (!editor || shown.run === other || (other && !sql)) return;
    Object.assign(shown, { run: other, loading: true });
    editor.setValue(sql?.text ?? sessionStorage.getItem(DRAFT_KEY) ?? '', 1);
    shown.loading = false;
    if (sql) setParams({ namespace: namespaceOf(data?.name ?? ''), source: sql.datasource }, true);
  }, [data, editor, other, shown]);
  return (text) => {
    if (shown.loading) return;
    shown.run = '';
    sessionStorage.setItem(DRAFT_KEY, text);
    sessionStorage.setItem(DRAFT_RUN_KEY, id ?? '');
  };
}

/** @param {{ label: string, value: string, options: unknown[], onValue: (value: string) => void }} props */
const Choice = (props) => html`<label class="check muted">${props.label}<${Select} ...${props} /></label>`;

/** @param {{ namespace: string, namespaces: string[] }} props */
function Workbench({ namespace, namespaces }) {
  const { query } = useLocation();
  const id = query.get('run');
  const listed = useQuery(api.dataSources(namespace));
  const sources = (!listed.outdated && listed.data?.dataSources) || [];
  const datasource =
    query.get('source') ?? (sources.find(({ name }) => name === 'default') ?? sources[0])?.name ?? 'default';
  const source = sources.find(({ name }) => name === datasource);
  const [catalog, reload] = useCatalog(namespace, source);
  const [editor, setEditor] = useState(/** @type {AceEditor | undefined} */ (undefined));
  const [state, setState] = useState(/** @type {{ busy?: boolean, error?: Error, reloadAfter?: string }} */ ({}));
  const withId = useRef(requestIds());
  const saveDraft = useDraft(id, editor);

  async function run() {
    const text = editor?.getSelectedText().trim() || editor?.getValue();
    if (!text?.trim() || state.busy) return;
    setState({ busy: true });
    try {
      const spec = { name: fullName(namespace, 'query'), tasks: [{ name: TASK, sql: { text, datasource } }] };
      const started = (await sendWithRetries(api.submit(withId.current({ spec })))).id ?? '';
      withId.current = requestIds();
      saveDraft(editor?.getValue() ?? text);
      sessionStorage.setItem(DRAFT_RUN_KEY, started);
      // The user may have left the page.
      if (editor?.container.isConnected) setParams({ run: started });
      setState(CHANGES_TABLES.test(text) ? { reloadAfter: started } : {});
    } catch (thrown) {
      setState({ error: asApiError(thrown) });
    }
  }
  function showHistory() {
    const onPick = () => sessionStorage.removeItem(DRAFT_RUN_KEY);
    openDialog(html`<${History} name=${fullName(namespace, 'query')} onPick=${onPick} />`);
  }
  function onEnd() {
    if (state.reloadAfter !== id) return;
    setState({});
    reload();
  }
  /** @param {string[]} path */
  function insert(path) {
    editor?.insert(quoted(path, source?.kind));
    editor?.focus();
  }

  return html`<div class="workbench"><div class="stack">
    ${query.has('node') && html`<${NodeQuery} run=${query.get('of') ?? ''} name=${query.get('node')} editor=${editor} />`}
    <${Card}>
      <div class="toolbar row">
        <${Button} kind="primary" icon="play" disabled=${state.busy || !editor || listed.outdated} onClick=${run}>
          Run
        <//>
        <${Button} icon="clock" onClick=${showHistory}>History<//>
        <span class="muted wide"><kbd>Ctrl</kbd> <kbd>Enter</kbd> runs the selection, or everything</span>
        <div class="actions">
          <${Choice} label="Namespace" value=${namespace} options=${namespaces}
            onValue=${(/** @type {string} */ name) => setParams({ namespace: name, source: null })} />
          <${Choice} label="Data source" value=${datasource}
            options=${sources.map(({ name, kind }) => [name, `${name} (${kind})`])}
            onValue=${(/** @type {string} */ name) => setParams({ source: name })} />
        </div>
      </div>
      <${Editor} initial=${sessionStorage.getItem(DRAFT_KEY) ?? ''} onRun=${run} onReady=${setEditor}
        complete=${(/** @type {string} */ before) => completions(catalog.data ?? [], source?.kind, before)}
        onChange=${saveDraft} />
    <//>
    <${Problem} error=${state.error ?? listed.error} />
    ${listed.data && !listed.outdated && !sources.length && html`<${Notice}>${NO_SOURCES}<//>`}
    ${id && html`<${Outcome} key=${id} id=${id} onEnd=${onEnd} />`}
    ${
      !id &&
      html`<${Card}><${Empty} title="Results appear here" command=${source?.kind === 'duckdb' ? EXAMPLE : 'SELECT 1;'}>
        Each program is a run, so its results stay available. Try:<//><//>`
    }
  </div><${Tables} catalog=${listed.outdated ? {} : catalog} onReload=${reload} onPick=${insert} /></div>`;
}

export function SqlPage() {
  const { query } = useLocation();
  const granted = (session.value.user?.grants ?? []).map(({ namespace = '' }) => namespace);
  const namespaces = [...new Set(['default', ...granted, ...useNamespaces()])].filter(
    (name) => name !== '*' && can('runner', name),
  );
  const namespace = query.get('namespace') ?? namespaces[0];
  const id = query.get('run');
  const header = html`<${PageHeader} title="SQL" />`;
  if (namespace && can('runner', namespace))
    return html`${header}<${Workbench} namespace=${namespace} namespaces=${namespaces} />`;
  return html`${header}
    <${Card}><${Empty} title="Running SQL needs the runner role">You can still read the results of other runs.<//><//>
    ${id && html`<${Outcome} key=${id} id=${id} />`}`;
}
