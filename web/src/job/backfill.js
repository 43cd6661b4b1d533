// The backfill form. Only a request whose dry run the user has seen can start.
import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Checkbox, Field } from '../components/fields.js';
import { Notice } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { State } from '../components/state.js';
import { table } from '../components/table.js';
import { api } from '../core/api.js';
import { count, dateTime, plural, zoneName } from '../core/format.js';
import { html } from '../core/html.js';
import { requestIds, send, sendWithRetries } from '../core/http.js';
import { now } from '../core/live.js';
import { useQuery } from '../core/query.js';
import { href, navigate } from '../core/router.js';
import { ParameterField } from './start.js';

const TICKS_LISTED_MAX = 100;
const DAY_MS = 86_400_000;
const FILTERS = [
  ['', 'All'],
  ['missing', 'Without a run'],
  ['failed', 'Failed or cancelled'],
  ['missing,failed', 'Without a run, failed or cancelled'],
];
const OPTIONS = /** @type {const} */ ([
  ['newestFirst', 'Newest first'],
  ['goOn', 'Continue after a failed run'],
  ['downstream', 'Also backfill downstream jobs'],
  ['beforeStart', "Allow times before the schedule's start"],
  ['ignoreInputs', 'Do not wait for inputs'],
]);

/**
 * @param {string | undefined} timeZone
 * @returns {import('../components/table.js').Column<Api.Tick>[]}
 */
export const tickColumns = (timeZone) => [
  [`Scheduled time (${timeZone ?? zoneName()})`, ({ time }) => dateTime(time, timeZone)],
  [
    'Data window',
    ({ windowStart, windowEnd }) =>
      windowStart === windowEnd ? '—' : `${dateTime(windowStart, timeZone)} – ${dateTime(windowEnd, timeZone)}`,
    'wide',
  ],
];

/** @type {import('../components/table.js').Column<Api.Tick>} */
const LAST_RUN = [
  'Last run',
  ({ lastRun, lastState }) =>
    lastState
      ? html`${lastRun ? html`<a href=${runHref(lastRun)} target="_blank">${lastRun}</a>` : 'Deleted'} <${State} state=${lastState} />`
      : 'None',
];

/** @type {import('../components/table.js').Column<Api.Tick>} */
const KEY = ['Key', ({ key }) => key, 'text'];

/** @param {string} job */
export const openBackfillForm = (job) => openDialog(html`<${BackfillForm} job=${job} />`);

/** @param {Api.Backfill} backfill */
const runsOf = ({ runs = 0, downstream = [] }) => downstream.reduce((sum, each) => sum + (each.runs ?? 0), runs);

/** @param {HTMLElement | null} summary the paragraph above the preview's table */
const showPreview = (summary) => summary?.nextElementSibling?.scrollIntoView({ block: 'nearest' });

/** @param {{ plan: Api.Backfill, timeZone?: string }} props */
const Plan = ({ plan: { runs = 0, waiting = [], downstream = [], upstreamWarnings = [] }, timeZone }) =>
  html`${upstreamWarnings.map((text) => html`<${Notice}>Warning: ${text}.<//>`)}
    <p role="status" ref=${showPreview}><strong>This would start ${plural(runs, 'run')}</strong>
      ${downstream.map((each) => `, and ${count(each.runs)} of ${each.job}`)}.
      ${runs > TICKS_LISTED_MAX && ` The first ${TICKS_LISTED_MAX} are:`}
    </p>
    ${table(waiting.slice(0, TICKS_LISTED_MAX), ({ time, key }) => `${time} ${key}`, [...tickColumns(timeZone), waiting[0]?.key ? KEY : LAST_RUN])}`;

/** @param {string} timeZone */
function lastWeek(timeZone) {
  const todayMs = Date.parse(dateTime(now(), timeZone).slice(0, 10));
  const [from, to] = [7, 1].map((days) => dateTime(todayMs - days * DAY_MS, 'UTC').slice(0, 10));
  return { from, to };
}

/** @param {{ plan: Api.Backfill, onLeaveOut: () => void }} props */
function Repeats({ plan: { waiting = [] }, onLeaveOut }) {
  const succeeded = waiting.slice(0, TICKS_LISTED_MAX).filter(({ lastState }) => lastState === 'SUCCEEDED').length;
  return (
    succeeded > 0 &&
    html`<${Notice}>
    ${succeeded} of the times below ${succeeded === 1 ? 'has' : 'have'} succeeded, and would run again.${' '}
    <button type="button" class="link" onClick=${onLeaveOut}>Only missing and failed</button>
  <//>`
  );
}

/** @param {{ job: string }} props */
function BackfillForm({ job }) {
  const [request, setRequest] = useState(/** @type {Api.BackfillRequest} */ ({ atMost: 1 }));
  const [dryRun, setDryRun] = useState(
    /** @type {{ request: Api.BackfillRequest, plan: Api.Backfill } | null} */ (null),
  );
  const [keys, setKeys] = useState('');
  const [withId] = useState(requestIds);
  const timeZone = useQuery(api.schedule(job)).data?.timeZone;
  if (timeZone && request.to === undefined) setRequest({ ...lastWeek(timeZone), ...request });
  const declared = useQuery(api.getJob(job)).data?.parameters ?? [];
  // In a job with scheduled times or a trigger, only the key's parameter may lack a default.
  const keyName = declared.find((each) => each.default === undefined)?.name;
  const parameters = declared.filter(({ name }) => name !== keyName);
  const plan = dryRun?.request === request ? dryRun.plan : undefined;
  /** @type {(key: keyof Api.BackfillRequest) => (value: unknown) => void} */
  const setter = (key) => (value) => setRequest({ ...request, [key]: value });

  /** @param {string} text */
  function changeKeys(text) {
    setKeys(text);
    setter('keys')(
      text
        .split('\n')
        .map((key) => key.trim())
        .filter(Boolean),
    );
  }
  async function submit() {
    if (plan) {
      await sendWithRetries(api.backfill(job, withId(request)));
      return navigate(href(`jobs/${job}`, { tab: 'schedule' }));
    }
    await preview(request);
    return false;
  }
  /** @param {Api.BackfillRequest} wanted */
  async function preview(wanted) {
    setDryRun({ request: wanted, plan: await send(api.backfill(job, { ...wanted, dryRun: true })) });
  }
  function leaveOut() {
    const narrowed = { ...request, only: ['missing', 'failed'] };
    setRequest(narrowed);
    // After a failure the form offers Preview, which shows the error.
    preview(narrowed).catch(() => setDryRun(null));
  }
  const action = plan ? `Start ${plural(runsOf(plan), 'run')}` : 'Preview';
  const options = OPTIONS.map(
    ([key, label]) => html`<${Checkbox} checked=${!!request[key]} onValue=${setter(key)}>${label}<//>`,
  );
  return html`<${DialogForm} title="Backfill ${job}" action=${action} disabled=${plan && !runsOf(plan)} onSubmit=${submit}>
    <div class="field-row backfill-range">
      <${Field} label="First day" type="date" required value=${request.from} onValue=${setter('from')}
        help=${timeZone && `In ${timeZone}.`} />
      <${Field} label="Last day" type="date" value=${request.to} onValue=${setter('to')} help="Empty: until now." />
      <${Field} label="Concurrent runs" type="number" required min="1" max="100" value=${request.atMost}
        onValue=${setter('atMost')} />
    </div>
    <${Field} label="Scheduled times" value=${request.only?.join() ?? ''} options=${FILTERS}
      onValue=${(/** @type {string} */ value) => setter('only')(value ? value.split(',') : [])} />
    ${keyName && html`<${Field} label="Keys" rows="2" value=${keys} onValue=${changeKeys} help="One ${keyName} on each line. Empty: all." />`}
    ${parameters.map((parameter) => {
      const { name = '', default: preset = '' } = parameter;
      return html`<${ParameterField} key=${name} parameter=${parameter} value=${request.params?.[name] ?? preset}
        onValue=${(/** @type {string} */ value) => setter('params')({ ...request.params, [name]: value })} />`;
    })}
    <div class="field-row options">${options}</div>
    ${plan?.statefulTasks && html`<${Notice}>The backfill works on a copy of the state of ${plan.statefulTasks.join(', ')}.<//>`}
    ${plan?.retentionWarning && html`<${Notice}>Warning: ${plan.retentionWarning}.<//>`}
    ${plan?.unready && html`<${Notice}>${plural(plan.unready, 'run')} would wait, the first for ${plan.firstUnready}.<//>`}
    ${plan && html`<${Repeats} plan=${plan} onLeaveOut=${leaveOut} /><${Plan} plan=${plan} timeZone=${timeZone} />`}
  <//>`;
}
