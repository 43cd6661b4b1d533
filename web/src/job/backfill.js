// The backfill form. Only a request whose dry run the user has seen can start.
import { useState } from 'preact/hooks';
import { DialogForm, openDialog } from '../components/dialog.js';
import { Checkbox, Field } from '../components/fields.js';
import { table } from '../components/table.js';
import { api } from '../core/api.js';
import { count, dateTime, plural } from '../core/format.js';
import { html } from '../core/html.js';
import { requestIds, send, sendWithRetries } from '../core/http.js';
import { useQuery } from '../core/query.js';
import { href, navigate } from '../core/router.js';

const TICKS_LISTED_MAX = 100;
const OPTIONS = /** @type {const} */ ([
  ['newestFirst', 'Newest first'],
  ['goOn', 'Continue after a failed run'],
  ['downstream', 'Also backfill downstream jobs'],
  ['beforeStart', "Allow times before the schedule's start"],
]);

/**
 * @param {string | undefined} timeZone
 * @returns {import('../components/table.js').Column<Api.Tick>[]}
 */
export const tickColumns = (timeZone) => [
  ['Scheduled time', ({ time }) => dateTime(time, timeZone)],
  [
    'Data window',
    ({ windowStart, windowEnd }) =>
      windowStart === windowEnd ? '—' : `${dateTime(windowStart, timeZone)} – ${dateTime(windowEnd, timeZone)}`,
    'wide',
  ],
];

/** @param {string} job */
export const openBackfillForm = (job) => openDialog(html`<${BackfillForm} job=${job} />`);

/** @param {Api.Backfill} backfill */
const runsOf = ({ runs = 0, downstream = [] }) => downstream.reduce((sum, each) => sum + (each.runs ?? 0), runs);

/** @param {{ plan: Api.Backfill, timeZone?: string }} props */
const Plan = ({ plan: { runs = 0, waiting = [], downstream = [] }, timeZone }) =>
  html`<p role="status"><strong>This would start ${plural(runs, 'run')}</strong>
      ${downstream.map((each) => `, and ${count(each.runs)} of ${each.job}`)}.
      ${runs > TICKS_LISTED_MAX && ` The first ${TICKS_LISTED_MAX} are:`}
    </p>
    ${table(waiting.slice(0, TICKS_LISTED_MAX), ({ time }) => time, tickColumns(timeZone))}`;

/** @param {{ job: string }} props */
function BackfillForm({ job }) {
  const [request, setRequest] = useState(/** @type {Api.BackfillRequest} */ ({ from: '', to: '', atMost: 1 }));
  const [dryRun, setDryRun] = useState(
    /** @type {{ request: Api.BackfillRequest, plan: Api.Backfill } | null} */ (null),
  );
  const [withId] = useState(requestIds);
  const timeZone = useQuery(api.schedule(job)).data?.timeZone;
  const plan = dryRun?.request === request ? dryRun.plan : undefined;
  /** @type {(key: keyof Api.BackfillRequest) => (value: unknown) => void} */
  const setter = (key) => (value) => setRequest({ ...request, [key]: value });

  async function submit() {
    if (plan) {
      await sendWithRetries(api.backfill(job, withId(request)));
      return navigate(href(`jobs/${job}`, { tab: 'schedule' }));
    }
    setDryRun({ request, plan: await send(api.backfill(job, { ...request, dryRun: true })) });
    return false;
  }
  const action = plan ? `Start ${plural(runsOf(plan), 'run')}` : 'Preview';
  const options = OPTIONS.map(
    ([key, label]) => html`<${Checkbox} checked=${!!request[key]} onValue=${setter(key)}>${label}<//>`,
  );
  return html`<${DialogForm} title="Backfill ${job}" action=${action} onSubmit=${submit}>
    <div class="field-row">
      <${Field} label="First day" type="date" required value=${request.from} onValue=${setter('from')}
        help=${timeZone && `In ${timeZone}.`} />
      <${Field} label="Last day" type="date" value=${request.to} onValue=${setter('to')} help="Empty: until now." />
      <${Field} label="Concurrent runs" type="number" required min="1" max="100" value=${request.atMost}
        onValue=${setter('atMost')} />
    </div>
    <div class="field-row options">${options}</div>
    ${plan && html`<${Plan} plan=${plan} timeZone=${timeZone} />`}
  <//>`;
}
