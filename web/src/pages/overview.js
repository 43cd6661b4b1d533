import { NamespaceFilter } from '../components/fields.js';
import { Icon } from '../components/icon.js';
import { Card, Empty, loaded, Notice, PageHeader, Problem, Tabs } from '../components/layout.js';
import { RunList } from '../components/runs.js';
import { isLive, StateIcon } from '../components/state.js';
import { useNow } from '../components/time.js';
import { api } from '../core/api.js';
import { count, dateTime, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { PERIODS, periodAt } from '../core/periods.js';
import { onRuns, onTopic, useQuery } from '../core/query.js';
import { href, hrefWith, useLocation } from '../core/router.js';
import { healthOf } from './cluster.js';

const LISTED = 7;

/** @typedef {import('../core/html.js').Children} Children */
/** @typedef {ReturnType<typeof periodAt>} Period */

/** @param {{ label: string, icon: Children, value?: Children, note: string, url: string, tone?: string }} props */
const Figure = ({ label, icon, value, note, url, tone }) =>
  html`<a class="card figure ${tone ? `tinted tone-${tone}` : ''}" href=${url}>
    <span class="label">${icon}${label}</span><strong>${value ?? '–'}</strong><span class="muted">${note}</span>
  </a>`;

function Health() {
  const { data } = useQuery(api.cluster(), 5000);
  const health = data && healthOf(data);
  const note = data ? `${plural(data.members?.length, 'server')}, ${plural(data.workers?.length, 'worker')}` : '';
  const good = !health || health.tone === 'ok';
  return html`<${Figure} label="Cluster" icon=${good ? html`<${StateIcon} state=${health && 'SUCCEEDED'} />` : html`<${Icon} name="warning" />`}
    value=${health?.label} note=${note} url=${href('cluster')} tone=${good ? '' : health.tone} />`;
}

/** @param {{ namespace: string, range: string, period: Period }} props */
function Figures({ namespace, range, period }) {
  const live = useQuery(api.countRuns({ namespace, states: ['QUEUED', 'RUNNING'] }), onRuns()).data;
  const ended = useQuery(api.countRuns({ namespace, endedAfter: period.since }), onRuns()).data;
  /** @type {(state: string, label: string, value: number | undefined, note: string, tone?: string) => Children} */
  const figure = (state, label, value, note, tone) =>
    html`<${Figure} label=${label} icon=${html`<${StateIcon} state=${state} />`} value=${value === undefined ? value : count(value)}
      note=${note} tone=${value ? tone : ''} url=${href('runs', { namespace, state, ended: !isLive(state) && range })} />`;
  return html`<div class="figures">
    <${Health} />
    ${figure('FAILED', 'Failed', ended && Number(ended.failed ?? 0), `last ${period.label}`, 'bad')}
    <${Figure} label="Late" icon=${html`<${Icon} name="warning" />`} value=${live && count(live.late)} note="past their deadline"
      tone=${Number(live?.late ?? 0) ? 'warn' : ''} url=${href('runs', { namespace, late: true })} />
    ${figure('RUNNING', 'Running', live && Number(live.running ?? 0), 'now')}
    ${figure('QUEUED', 'Queued', live && Number(live.queued ?? 0), 'waiting to start')}
    ${figure('SUCCEEDED', 'Succeeded', ended && Number(ended.succeeded ?? 0), `last ${period.label}`)}
  </div>`;
}

/** @param {{ namespace: string, period: Period, buckets: Api.RunCounts[] }} props */
function Activity({ namespace, period, buckets }) {
  const parts = buckets.map(({ failed, cancelled, succeeded }) =>
    [failed, cancelled, succeeded].map((n) => Number(n ?? 0)),
  );
  const most = Math.max(1, ...parts.map(([failed, cancelled, succeeded]) => failed + cancelled + succeeded));
  const unit = 10 ** Math.floor(Math.log10(most));
  const top = Math.ceil(most / unit) * unit;
  const labelEvery = period.buckets % 6 ? 4 : period.buckets / 6;
  return html`<div class="activity">
    <div class="axis muted" aria-hidden="true"><span>${count(top)}</span><span>0</span></div>
    ${parts.map(([failed, cancelled, succeeded], at) => {
      const startMs = period.chartStartMs + at * period.bucketMs;
      const [endedAfter, endedBefore] = [startMs, startMs + period.bucketMs].map((ms) => new Date(ms).toISOString());
      const start = dateTime(startMs).slice(0, 16);
      const label = `From ${start}: ${count(succeeded)} succeeded, ${count(failed)} failed, ${count(cancelled)} cancelled`;
      const tick = at % labelEvery ? undefined : period.buckets % 6 ? start.slice(5, 10) : start.slice(11);
      return html`<a href=${href('runs', { namespace, endedAfter, endedBefore })} title=${label} aria-label=${label} data-tick=${tick}>
        ${[failed, cancelled, succeeded].map(
          (n, part) =>
            n > 0 &&
            html`<span class="bar tone-${['bad', 'idle', 'ok'][part]}" style=${{ height: `${(100 * n) / top}%` }}></span>`,
        )}
      </a>`;
    })}
  </div>`;
}

const LEGEND = html`<span class="legend">
  ${Object.entries({ ok: 'Succeeded', bad: 'Failed', idle: 'Cancelled' }).map(
    ([tone, label]) => html`<span><span class="bar tone-${tone}"></span>${label}</span>`,
  )}
</span>`;

/** @param {{ title: string, request: Api.ListRequest, all: string, children: Children }} props */
function RunsCard({ title, request, all, children }) {
  const query = useQuery(api.listRuns({ ...request, pageSize: LISTED }), onRuns());
  return html`<${Card} title=${title} actions=${html`<a href=${all} aria-label="View all: ${title}">View all</a>`}>
    ${loaded(query, ({ runs = [] }) => (runs.length ? html`<${RunList} runs=${runs} />` : children))}
  <//>`;
}

/** @param {{ namespace: string }} props */
function OverdueJobs({ namespace }) {
  const total = useQuery(api.listJobs({ namespace, waiting: true, pageSize: 1 }), onTopic('jobs')).data?.total;
  return total
    ? html`<${Notice}><a href=${href('jobs', { namespace, show: 'overdue' })}>${plural(total, 'job')}</a> ${total === 1 ? 'has' : 'have'} a
        ${' '}scheduled run that is due, but cannot start yet.<//>`
    : null;
}

export function OverviewPage() {
  const { query } = useLocation();
  const namespace = query.get('namespace') ?? '';
  const range = Object.keys(PERIODS).find((name) => name === query.get('range')) ?? '24h';
  const period = periodAt(range, useNow());
  const activity = useQuery(
    api.activity({
      namespace,
      since: new Date(period.chartStartMs).toISOString(),
      bucketSeconds: period.bucketMs / 1000,
      buckets: period.buckets,
    }),
    onRuns((run) => !isLive(run.state)),
  );
  const buckets = activity.data?.buckets;
  const ranges = Object.keys(PERIODS).map((name) => [name, hrefWith({ range: name }), name === range]);
  return html`<${PageHeader} title="Overview" actions=${html`<${NamespaceFilter} /><${Tabs} kind="segments" label="Period" items=${ranges} />`} />
    <${Figures} namespace=${namespace} range=${range} period=${period} />
    <${OverdueJobs} namespace=${namespace} />
    <div class="columns">
      <${RunsCard} title="Recent failures" request=${{ namespace, states: ['FAILED'], endedAfter: period.since }}
        all=${href('runs', { namespace, state: 'FAILED', ended: range })}>
        <${Empty} title="No run has failed in the last ${period.label}" />
      <//>
      <${RunsCard} title="In progress" request=${{ namespace, states: ['RUNNING', 'QUEUED'] }}
        all=${href('runs', { namespace, state: ['RUNNING', 'QUEUED'] })}>
        <${Empty} title="Nothing is running" command="signalbox run -- echo hello">
          Start a <a href=${href('jobs')}>job</a>, write some <a href=${href('sql')}>SQL</a>, or run a command:
        <//>
      <//>
    </div>
    <${Card} title="Finished runs" actions=${LEGEND}>
      ${activity.error && !buckets ? html`<${Problem} error=${activity.error} />` : html`<${Activity} namespace=${namespace} period=${period} buckets=${activity.outdated ? [] : (buckets ?? [])} />`}
    <//>`;
}
