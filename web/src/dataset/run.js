// The datasets on a run's page.
import { useState } from 'preact/hooks';
import { Button } from '../components/dialog.js';
import { Card, Facts } from '../components/layout.js';
import { plural } from '../core/format.js';
import { html } from '../core/html.js';
import { href } from '../core/router.js';
import { Names, Updates } from './parts.js';

const UPDATES_LISTED_MAX = 10;

/** @param {{ run: Api.Run, datasets: Api.RunDatasets }} props */
export function Blocked({ run, datasets: { missing, blocked } }) {
  const facts = [
    ['Not updated', missing && html`<${Names} kind="dataset" names=${missing} />`],
    ['Blocked jobs', html`<${Names} kind="job" names=${blocked} />`],
  ];
  const link = run.jobVersion && html`<a href=${href(`jobs/${run.name}`, { tab: 'lineage' })}>Show the lineage</a>`;
  return html`<${Card} tone=${blocked && 'warn'} title="What it blocks" actions=${link}>
    <div class="padded"><${Facts} items=${facts} /></div>
  <//>`;
}

/** @param {{ datasets: Api.RunDatasets }} props */
export function RunUpdates({ datasets: { startedBy, omitted, produced } }) {
  const [all, setAll] = useState(false);
  const made = all ? produced : produced?.slice(0, UPDATES_LISTED_MAX);
  const showAll =
    made?.length !== produced?.length &&
    html`<${Button} onClick=${() => setAll(true)}>Show all ${plural(produced?.length, 'update')}<//>`;
  const more = omitted && html`<div class="card-footer muted">Not listed: ${plural(omitted, 'earlier update')}</div>`;
  return html`
    ${startedBy && html`<${Card} title="Updates that started it"><${Updates} named updates=${startedBy} />${more}<//>`}
    ${produced && html`<${Card} title="Updates that it made" actions=${showAll}><${Updates} named updates=${made} /><//>`}`;
}
