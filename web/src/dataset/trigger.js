import { linkedReason, nameLink } from '../components/datasets.js';
import { Button, confirmChange } from '../components/dialog.js';
import { Card, loaded, Tag } from '../components/layout.js';
import { api } from '../core/api.js';
import { plural } from '../core/format.js';
import { html } from '../core/html.js';
import { send } from '../core/http.js';
import { onDatasets, useQuery } from '../core/query.js';
import { canOn } from '../core/session.js';
import { Release } from '../job/release.js';
import { isOverdue } from '../job/triggers.js';

/** @param {string} condition such as `a and (b or c)`, where every other word is a dataset */
const linkedCondition = (condition) =>
  condition.split(/([\w./-]+)/).map((part, at) => (at % 4 === 1 ? nameLink('dataset', part) : part));

/** @param {{ job: Api.KeptJob }} props */
export function Trigger({ job }) {
  const { name = '', waitsFor } = job;
  const discard = () =>
    confirmChange({
      title: `Discard the pending updates of ${name}`,
      action: 'Discard',
      danger: true,
      text: 'They will not start a run of this job. The datasets and other jobs keep them.',
      onSubmit: () => send(api.discardUpdates(name)),
    });
  return loaded(useQuery(api.trigger(name), onDatasets), ({ condition, pending, reasons = [] }) => {
    const all = new Set(waitsFor && !isOverdue(job) ? [`waits for ${waitsFor}`, ...reasons] : reasons);
    if (!condition && !all.size) return null;
    const title = html`Trigger <span class="count">${linkedCondition(condition ?? '')}</span>
      ${pending && html`<${Tag} tone="busy">${plural(pending, 'pending update')}<//>`}`;
    const actions = pending && canOn('runner', name) && html`<${Button} onClick=${discard}>Discard…<//>`;
    return html`<${Card} title=${title} actions=${html`<${Release} job=${name} reasons=${pending ? [...all] : [waitsFor ?? '']} />${actions}`}>
      <ul class="reasons">${[...all].map((reason) => html`<li>The job ${linkedReason(reason)}.</li>`)}</ul>
    <//>`;
  });
}
