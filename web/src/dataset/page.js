import { useState } from 'preact/hooks';
import { Button, confirmChange, DialogForm, openDialog } from '../components/dialog.js';
import { Field } from '../components/fields.js';
import { Card, Empty, Facts, FullName, loaded, Notice, PageHeader } from '../components/layout.js';
import { State } from '../components/state.js';
import { Time } from '../components/time.js';
import { api } from '../core/api.js';
import { count } from '../core/format.js';
import { html } from '../core/html.js';
import { ApiError, requestIds, send, sendWithRetries } from '../core/http.js';
import { onDatasets, useQuery } from '../core/query.js';
import { href, navigate } from '../core/router.js';
import { canOn } from '../core/session.js';
import { Calendar } from './calendar.js';
import { Checks, Columns, RowCounts } from './checks.js';
import { Lineage } from './lineage.js';
import { maxAgeOf, Names, Updates } from './parts.js';

/** @param {string} text a `name=value` on each line */
function parseFields(text) {
  /** @type {Map<string, string>} */
  const fields = new Map();
  for (const line of text.split('\n').filter((each) => each.trim())) {
    const [, name, value] = /^\s*([^=\s]+)\s*=(.*)$/.exec(line) ?? [];
    if (!name) throw new ApiError(400, { message: `Write the field “${line}” as name=value.` });
    if (fields.has(name)) throw new ApiError(400, { message: `The field “${name}” is given twice.` });
    fields.set(name, value.trim());
  }
  return Object.fromEntries(fields);
}

/** @param {{ name: string }} props */
function UpdateForm({ name }) {
  const [start, setStart] = useState('');
  const [end, setEnd] = useState('');
  const [fields, setFields] = useState('');
  const [withId] = useState(requestIds);
  function submit() {
    const request = { windowStart: start.trim(), windowEnd: end.trim(), fields: parseFields(fields) };
    return sendWithRetries(api.updateDataset(name, withId(request)));
  }
  return html`<${DialogForm} title="Record an update of ${name}" action="Record" onSubmit=${submit}>
    <p>This can start the jobs that wait for the dataset. The window and the fields are optional.</p>
    <div class="field-row">
      <${Field} label="Window start" value=${start} onValue=${setStart} required=${!!end}
        help="2026-01-31 (UTC) or 2026-01-31T03:00+01:00" />
      <${Field} label="Window end" value=${end} onValue=${setEnd} required=${!!start}
        help="Exclusive: for one day, the next date." />
    </div>
    <${Field} label="Fields" rows="3" value=${fields} onValue=${setFields} help="One on each line, such as rows=1200." />
  <//>`;
}

/** @param {{ dataset: Api.DatasetInfo }} props */
function Actions({ dataset: { name = '', updates } }) {
  const remove = () =>
    confirmChange({
      title: `Delete ${name}`,
      action: 'Delete',
      danger: true,
      text: "Signalbox forgets the dataset's updates and windows. The data itself does not change.",
      onSubmit: () => send(api.deleteDataset(name)).then(() => navigate(href('datasets'))),
    });
  const record = () => openDialog(html`<${UpdateForm} name=${name} />`);
  return html`${updates && canOn('editor', name) && html`<${Button} onClick=${remove}>Delete…<//>`}
    ${canOn('runner', name) && html`<${Button} icon="plus" kind="primary" onClick=${record}>Record an update…<//>`}`;
}

/** @param {{ name: string }} props */
export function DatasetPage({ name }) {
  const found = useQuery(api.getDataset(name), onDatasets);
  if (found.error?.status === 404) {
    return html`<${PageHeader} title="Dataset not found" />
      <${Card}><${Empty} title=${found.error.message}><a href=${href('datasets')}>Show all datasets</a><//><//>`;
  }
  return loaded(found, (dataset) => {
    const { state, updates = [], producers, consumers, description, columns, observations = [], calendar } = dataset;
    const [last] = updates;
    const facts = [
      ['Last update', last ? html`<${Time} time=${last.time} />` : 'never'],
      ['Maximum age', maxAgeOf(dataset)],
      ['Producers', html`<${Names} kind="job" names=${producers} />`],
      ['Consumers', html`<${Names} kind="job" names=${consumers} />`],
    ];
    const listed = Number(last?.number) > updates.length && `the last ${updates.length} of ${count(last.number)}`;
    const never = html`<${Empty} title="This dataset has no updates" command="signalbox dataset update ${name}">
      A task that produces it records one when it succeeds. Another system can run:
    <//>`;
    return html`<${PageHeader} title=${name} heading=${html`<${FullName} name=${name} />`}
        badges=${html`<${State} pill state=${state} />`} actions=${html`<${Actions} dataset=${dataset} />`}>
        ${description && html`<p class="description">${description}</p>`}
        <${Facts} items=${facts} />
      <//>
      ${state === 'STALE' && html`<${Notice}>This dataset has had no update within its maximum age of ${maxAgeOf(dataset)}.<//>`}
      <${Checks} observations=${observations} />
      ${calendar && html`<${Calendar} days=${calendar} />`}
      ${(producers || consumers) && html`<${Lineage} kind="dataset" name=${name} />`}
      <${RowCounts} observations=${observations} />
      ${columns && html`<${Columns} columns=${columns} />`}
      <${Card} title=${html`Updates <span class="count">${listed}</span>`}>
        ${last ? html`<${Updates} updates=${updates} />` : never}
      <//>`;
  });
}
