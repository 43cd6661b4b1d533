// Creates or edits a job. Only a text whose plan is shown can be applied.
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Button, confirmChange } from '../components/dialog.js';
import { Card, Diff, Empty, loaded, Notice, PageHeader, Problem } from '../components/layout.js';
import { State } from '../components/state.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { asApiError, send, sendWithRetries } from '../core/http.js';
import { refreshAll, useQuery } from '../core/query.js';
import { href, hrefWith, navigate, useLocation } from '../core/router.js';
import { can, canOn, namePrefix, namespaceOf } from '../core/session.js';
import { Graph } from '../graph/view.js';
import { Editor } from '../sql/editor.js';
import { assetsKey, completions, pythonFileOf } from './outline.js';
import { RecipePicker } from './recipes.js';

const TYPING_PAUSE_MS = 600;
const OPTIONS = { minLines: 22, maxLines: 32, wrap: true, placeholder: '' };

/** Precedes each problem in the server's message: the job, line, column and error code. */
const PLACE = /(?:^|; )[\w./-]+:(\d+):(\d+): (?:SB-[A-Z]+-\d+: )?/;

/** @typedef {{ text: string, version: number }} Draft the version is the one that it replaces; 0 for a new job */
/** @typedef {{ request?: Api.ApplyJobsRequest, plan?: Api.ApplyJobsResponse, error?: { message: string } }} Check */

// On one line, because the server drops the indentation of scripts.
const TEMPLATE =
  'version: 2\nstrict: true\ndescription: What this job does.\n# schedule: "0 3 * * *"\ntasks:\n  hello:\n    script: echo hello\n';

/**
 * Adds the job's name after the line with the file's version.
 * @param {string} text
 * @param {string} name
 * @param {string} prefix such as `team-a/`
 */
const named = (text, name, prefix) =>
  text.replace('version: 2\n', `$&name: ${name}\n${prefix && `namespace: ${prefix.slice(0, -1)}\n`}`);

/**
 * @param {string} name empty for a new job
 * @param {Draft} draft
 * @returns {Promise<Check>} with a request only if the draft can be applied
 */
async function check(name, { text, version }) {
  // The stored document has the job's assets, directory and worker.
  const stored = name ? (await sendWithRetries(api.getJob(name, version))).document : {};
  if (stored?.assetArchive && assetsKey(text) !== assetsKey(stored.text ?? ''))
    return { error: { message: 'This job has an archive of assets. To change "assets", use signalbox job apply.' } };
  const documents = [{ ...stored, text }];
  const plan = await sendWithRetries(api.changeJobs('plan', { documents, includeGraph: true }));
  const { job = '', action } = plan.changes?.[0] ?? {};
  if (!name && action !== 'CREATE') return { error: { message: 'A job with this name exists. Choose another name.' } };
  if (!action) return { plan };
  if (name && job !== name)
    return { error: { message: `This file defines ${job}. To rename ${name}, create a new job.` } };
  if (!canOn('editor', job)) return { error: { message: `This needs the role editor in ${namespaceOf(job)}.` } };
  return { plan, request: { documents, expectedVersions: { [job]: version } } };
}

/**
 * Checks the draft when the user pauses. Until then, it returns the previous result without its request.
 * @type {(name: string, draft: Draft) => Check & { pending: boolean }}
 */
function useCheck(name, draft) {
  const [last, setLast] = useState(/** @type {Check & { draft?: Draft }} */ ({}));
  useEffect(() => {
    let current = true;
    const timer = setTimeout(async () => {
      const result = await check(name, draft).catch((thrown) => ({ error: asApiError(thrown) }));
      if (current) setLast({ ...result, draft });
    }, TYPING_PAUSE_MS);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [name, draft]);
  return last.draft === draft ? { ...last, pending: false } : { ...last, request: undefined, pending: true };
}

/** @param {{ error: { message: string }, onPlace: (line: number, column: number) => void }} props */
function Problems({ error, onPlace }) {
  const [general, ...parts] = error.message.split(PLACE);
  if (general) return html`<${Problem} error=${error} />`;
  return Array.from({ length: parts.length / 3 }, (_, at) => {
    const [line, column, message] = parts.slice(3 * at);
    return html`<${Notice} tone="bad">
      <${Button} kind="link" onClick=${() => onPlace(Number(line), Number(column))}>Line ${line}<//>: ${message}
    <//>`;
  });
}

/** @param {{ plan: Api.ApplyJobsResponse }} props */
function Plan({ plan: { changes: [change] = [], warnings = [] } }) {
  if (!change) return html`<${Empty} title="No changes" />`;
  const { job, version, paused, difference } = change;
  const lines = difference?.split('\n').map((line) => {
    const kind = { '+': 'added', '-': 'removed' }[line[0]];
    return { kind, text: line.replace(/^[-+ ] /, '') };
  });
  return html`<p class="padded">Creates version ${version} of <strong>${job}</strong>${paused && ', paused'}.</p>
    ${warnings.map((warning) => html`<${Notice}>${warning}<//>`)}${lines && html`<${Diff} lines=${lines} />`}`;
}

/** @param {{ job: Api.KeptJob, since: number, onAccept: () => void }} props */
function Conflict({ job: { name = '', version = 0, author }, since, onAccept }) {
  const diff = useQuery(api.jobDiff(name, since, version));
  return html`<${Card} tone="warn" title="${author || 'Someone'} has applied version ${version}">
    <p class="padded">Your text is based on version ${since}. Copy the changes that you want to keep into it.</p>
    ${loaded(diff, ({ lines }) => html`<${Diff} lines=${lines} />`)}
    <div class="card-footer"><${Button} onClick=${onAccept}>Plan against version ${version}<//></div>
  <//>`;
}

/**
 * A draft that survives a reload, and a visit to another page. Null forgets it.
 * @type {(name: string, initial: Draft) => [Draft, (next: Draft | null) => void]}
 */
function useDraft(name, initial) {
  const key = `signalbox-job-draft:${name}`;
  const [draft, setDraft] = useState(() => JSON.parse(sessionStorage.getItem(key) ?? 'null') ?? initial);
  /** @param {Draft | null} next */
  function save(next) {
    if (next) setDraft(next);
    if (next && next.text !== initial.text) sessionStorage.setItem(key, JSON.stringify(next));
    else sessionStorage.removeItem(key);
  }
  return [draft, save];
}

/** @param {{ initial: string, onChange: (text: string) => void, ace: { current?: import('ace-builds').Ace.Editor } }} props */
function YamlEditor({ initial, onChange, ace }) {
  const schemaText = useQuery(api.jobSchema()).data?.text ?? '{}';
  const schema = useMemo(() => JSON.parse(schemaText), [schemaText]);
  /** @param {string} before */
  function complete(before) {
    const above = ace.current?.session.getLines(0, ace.current.getCursorPosition().row).slice(0, -1) ?? [];
    return completions(schema, [...above, before].join('\n'));
  }
  /** @param {import('ace-builds').Ace.Editor} editor */
  function onReady(editor) {
    ace.current = editor;
    editor.moveCursorTo(0, 0);
  }
  const keys = html`<small class="wide"><kbd>Ctrl+Space</kbd> completes · <kbd>Ctrl+]</kbd> indents</small>`;
  return html`<${Card} title="Job file" actions=${keys}>
    <${Editor} language="yaml" label="Job file" options=${OPTIONS} initial=${initial} complete=${complete}
      onReady=${onReady} onChange=${onChange} />
  <//>`;
}

/** @param {{ job: Api.KeptJob, title: string }} props */
function Workspace({ job, title }) {
  const { name = '', version = 0 } = job;
  const { query } = useLocation();
  const prefix = namePrefix(query.get('namespace'));
  const original = job.document?.text ?? named(TEMPLATE, 'my-job', prefix);
  const [draft, save] = useDraft(name, { text: original, version });
  const { request, plan, error, pending } = useCheck(name, draft);
  const [applying, setApplying] = useState(/** @type {{ busy?: boolean, error?: Error, draft?: Draft }} */ ({}));
  const ace = useRef(/** @type {import('ace-builds').Ace.Editor | undefined} */ (undefined));
  const conflict = draft.version !== version && !applying.busy;

  async function leave(url = hrefWith({ edit: null, new: null })) {
    save(null);
    navigate(url);
  }
  async function apply() {
    setApplying({ busy: true });
    await send(api.changeJobs('apply', request ?? {})).then(
      () => leave(href(`jobs/${plan?.changes?.[0].job}`, { tab: 'source' })),
      (thrown) => setApplying({ error: asApiError(thrown), draft }),
    );
    refreshAll();
  }
  const question = {
    title: 'Discard your changes',
    action: 'Discard',
    danger: true,
    text: 'They have not been applied.',
  };
  const cancel = () => (draft.text === original ? leave() : confirmChange({ ...question, onSubmit: leave }));
  /** @type {(line: number, column: number) => void} */
  function goTo(line, column) {
    ace.current?.gotoLine(line, column - 1, false);
    ace.current?.focus();
  }
  // Unlike a new editor, this change can be undone.
  /** @type {(recipe: string, text: string) => void} */
  const startFrom = (recipe, text) => void ace.current?.setValue(named(text, recipe, prefix), -1);
  const stored = useQuery(name && plan && !plan.graph ? api.jobGraph(name) : null).data;
  const nodes = plan && (plan.graph ?? stored)?.nodes;
  const actions = html`${!name && html`<${RecipePicker} onRecipe=${startFrom} />`}<${Button} onClick=${cancel}>Cancel<//>
    <${Button} kind="primary" disabled=${!request || conflict || applying.busy} onClick=${apply}>Apply<//>`;
  const [state, label] = pending
    ? ['WAITING', 'Checking']
    : error
      ? ['FAILED', 'Cannot be applied']
      : ['SUCCEEDED', 'Valid'];
  const outcome = conflict
    ? html`<${Conflict} job=${job} since=${draft.version} onAccept=${() => save({ ...draft, version })} />`
    : html`<${Card} title="Plan" actions=${html`<span role="status"><${State} state=${state} label=${label} /></span>`}>
        ${error && html`<${Problems} error=${error} onPlace=${goTo} />`}${plan && html`<${Plan} plan=${plan} />`}
      <//>`;
  return html`<${PageHeader} title=${title} actions=${actions} />
    <${Problem} error=${applying.draft === draft && applying.error} />
    <div class="job-editor">
      <${YamlEditor} initial=${draft.text} ace=${ace} onChange=${(/** @type {string} */ text) => save({ ...draft, text })} />
      <div class="stack">${outcome}${nodes && html`<${Graph} tasks=${nodes} />`}</div>
    </div>`;
}

/** @param {{ job?: Api.KeptJob }} props without a job, it creates one */
export function JobEditor({ job = {} }) {
  const title = job.name ? `Edit ${job.name}` : 'New job';
  const allowed = job.name ? canOn('editor', job.name) : can('editor');
  const python = pythonFileOf(job);
  if (allowed && !job.syncedBy && !python) return html`<${Workspace} job=${job} title=${title} />`;
  const reason = job.syncedBy
    ? 'This job is synced from git. Edit it in its repository.'
    : `This job is written in Python. Edit ${python}, and apply it again.`;
  return html`<${PageHeader} title=${title} /><${Card}>
    <${Empty} title=${allowed ? reason : 'This needs the role editor.'} />
  <//>`;
}
