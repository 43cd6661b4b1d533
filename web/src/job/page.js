import { useEffect } from 'preact/hooks';
import { Button, confirmChange } from '../components/dialog.js';
import { Card, Code, Diff, Empty, Facts, FullName, loaded, Notice, PageHeader, Tabs } from '../components/layout.js';
import { Time } from '../components/time.js';
import { api } from '../core/api.js';
import { dateTime } from '../core/format.js';
import { html } from '../core/html.js';
import { sendWithRetries } from '../core/http.js';
import { onTopic, useQuery } from '../core/query.js';
import { href, hrefWith, setParams, useLocation } from '../core/router.js';
import { canOn } from '../core/session.js';
import { Graph } from '../graph/view.js';
import { JobTags } from '../pages/jobs.js';
import { openBackfillForm } from './backfill.js';
import { History } from './history.js';
import { Schedule } from './schedule.js';
import { openStartForm } from './start.js';

/** @param {{ job: Api.KeptJob }} props */
function Actions({ job }) {
  const { name = '', paused } = job;
  const verb = paused ? 'Resume' : 'Pause';
  const toggle = () =>
    confirmChange({
      title: `${verb} ${name}`,
      action: verb,
      text: paused
        ? 'Its queued and scheduled runs can start again.'
        : 'No run of the job starts until it is resumed. Running runs continue.',
      onSubmit: () => sendWithRetries(api.controlJob(name, paused ? 'resume' : 'pause')),
    });
  const runs = canOn('runner', name);
  const pause = html`<${Button} icon=${paused ? 'play' : 'pause'} onClick=${toggle}>${verb}…<//>`;
  return html`${canOn('editor', name) && pause}
    ${runs && job.schedule && html`<${Button} icon="calendar" onClick=${() => openBackfillForm(name)}>Backfill…<//>`}
    ${runs && html`<${Button} icon="play" kind="primary" onClick=${() => openStartForm(name)}>Start…<//>`}`;
}

/** @param {{ job: Api.KeptJob }} props */
const JobGraph = ({ job }) =>
  loaded(
    useQuery(api.jobGraph(job.name ?? ''), onTopic('jobs')),
    ({ nodes = [] }) => html`<${Graph} tasks=${nodes} />`,
  );

/** @param {{ name: string, version: number, previous?: number }} props */
function Version({ name, version, previous }) {
  const source = useQuery(api.getJob(name, version));
  const diff = useQuery(previous ? api.jobDiff(name, previous, version) : null);
  const changes = loaded(diff, ({ lines }) => html`<${Diff} lines=${lines} />`);
  const text = loaded(source, ({ document }) => html`<${Code} text=${document?.text} />`);
  return html`<div class="stack">
    ${previous && html`<${Card} title="Changes from version ${previous}">${changes}<//>`}
    <${Card} title="Version ${version}">${text}<//>
  </div>`;
}

/** @param {{ job: Api.KeptJob }} props */
function Versions({ job: { name, version: latest, versions = [] } }) {
  const version = Number(useLocation().query.get('version')) || latest || 0;
  const previous = versions.find(({ number = 0 }) => number < version)?.number;
  const links = versions.map(
    ({ number, author, time }) =>
      html`<a href=${hrefWith({ version: number })} aria-current=${number === version ? 'page' : undefined}>
        <span>Version ${number}${author && html`<span class="note">${author}</span>`}</span>
        <small><${Time} time=${time} /></small>
      </a>`,
  );
  return html`<div class="tasks">
    <${Card}><nav class="task-list" aria-label="Versions">${links}</nav><//>
    <${Version} key=${version} name=${name} version=${version} previous=${previous} />
  </div>`;
}

const TABS = {
  history: ['History', History],
  graph: ['Graph', JobGraph],
  schedule: ['Schedule', Schedule],
  versions: ['Versions', Versions],
};

/** @param {{ name: string }} props */
export function JobPage({ name }) {
  const { query } = useLocation();
  const found = useQuery(api.getJob(name), onTopic('jobs'));
  const [tab, [, view]] = Object.entries(TABS).find(([key]) => key === query.get('tab')) ?? ['history', TABS.history];
  // A link such as jobs/nightly?start&p.region=eu opens the filled form.
  useEffect(() => {
    if (!query.has('start')) return;
    const given = [...query].filter(([key]) => key.startsWith('p.'));
    setParams(Object.fromEntries([['start'], ...given].map(([key]) => [key, null])), true);
    openStartForm(name, Object.fromEntries(given.map(([key, value]) => [key.slice(2), value])));
  }, [name, query]);
  if (found.error?.status === 404) {
    return html`<${PageHeader} title="Job not found" />
      <${Card}><${Empty} title=${found.error.message}>
        <a href=${href('runs', { name })}>Show runs with this name</a>
      <//><//>`;
  }
  return loaded(found, (job) => {
    const facts = [
      ['Schedule', job.schedule || 'none'],
      ['Next run', job.nextTime && !job.paused && html`<${Time} time=${job.nextTime} />`],
      ['Tasks', job.tasks],
      ['Version', job.version],
      ['Queue', job.queue],
    ];
    const tabs = Object.entries(TABS).map(([key, [label]]) => [
      label,
      href(`jobs/${name}`, { tab: key === 'history' ? '' : key }),
      key === tab,
    ]);
    const skipped = html`<${Notice}>
      The run for ${dateTime(job.skippedTime)} was skipped: it was missed, or the previous run was still active.
    <//>`;
    return html`<${PageHeader} title=${job.name} heading=${html`<${FullName} name=${job.name} />`}
        badges=${html`<${JobTags} job=${job} />`} actions=${html`<${Actions} job=${job} />`}>
        <${Facts} items=${facts} />
      <//>
      ${job.waitsFor && html`<${Notice}>A scheduled run is due, and is waiting for ${job.waitsFor}.<//>`}
      ${job.skippedTime && skipped}
      <${Tabs} label="Job" items=${tabs} /><${view} job=${job} />`;
  });
}
