import { Button, DialogForm, openDialog } from '../components/dialog.js';
import { Filter, NamespaceFilter, Select } from '../components/fields.js';
import { Card, Empty, Facts, loaded, Notice, Tag } from '../components/layout.js';
import { Pager, table } from '../components/table.js';
import { api } from '../core/api.js';
import { dateTime } from '../core/format.js';
import { html } from '../core/html.js';
import { useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';
import { can, session } from '../core/session.js';
import { unavailable } from './tokens.js';

const POLL_MS = 5000;

/** @param {Api.AuditEntry} entry */
function showEntry({ details, ...fields }) {
  openDialog(
    html`<${DialogForm} title=${fields.operation}>
      <${Facts} stacked items=${Object.entries({ ...fields, ...details })} /><//>`,
  );
}

/** @param {Api.AuditEntry} entry */
const outcomeOf = ({ outcome, count }) =>
  html`<${Tag} tone=${outcome === 'ok' ? 'ok' : outcome === 'started' ? 'idle' : 'bad'}>
    ${outcome}${Number(count) > 1 && ` × ${count}`}<//>`;

function Entries() {
  const { query } = useLocation();
  const [caller, chosen, pageToken] = ['caller', 'namespace', 'page'].map((name) => query.get(name)?.trim() ?? '');
  // The admin of a namespace can read only one namespace at a time.
  const grants = can('admin', '*') ? [] : (session.value.user?.grants ?? []);
  const own = grants.flatMap((grant) => (grant.role === 'admin' ? (grant.namespace ?? []) : []));
  const namespace = chosen || own[0];
  const chooser = html`<${Select} label="Namespace" value=${namespace} options=${own}
    onValue=${(/** @type {string} */ name) => setParams({ namespace: name, page: null })} />`;
  const list = useQuery(
    api.audit({ caller, namespace, denied: query.has('denied'), pageSize: 50, pageToken }),
    pageToken ? undefined : POLL_MS,
  );
  return html`<div class="filters">
      <${Filter} name="caller" label="Caller's exact name" />${own.length ? chooser : html`<${NamespaceFilter} />`}
      <${Filter} name="denied" label="Outcome" options=${[['', 'Any outcome'], ['true', 'Denied']]} />
    </div>
    <${Card}>
      ${loaded(
        list,
        ({ entries = [], nextPageToken, incompleteServers }) => html`
        ${
          incompleteServers &&
          html`<${Notice}>
          The latest entries of these servers may be missing: ${incompleteServers.join(', ')}.<//>`
        }
        ${
          entries.length
            ? table(entries, ({ id }) => id, [
                ['Time', ({ time }) => dateTime(time), 'wide'],
                [
                  'Caller',
                  ({ caller, address, time }) =>
                    html`${caller || html`<span class="muted">Unknown</span>`}
            <div class="note">${address}</div><div class="note narrow">${dateTime(time)}</div>`,
                ],
                [
                  'Operation',
                  (entry) =>
                    html`<${Button} kind="link" onClick=${() => showEntry(entry)}>${entry.operation}<//>
                      <div class="note">${entry.resource}</div>`,
                  'grow',
                ],
                ['Outcome', outcomeOf, 'tight'],
              ])
            : html`<${Empty} title=${nextPageToken ? 'No entry on this page matches' : 'No entry matches'} />`
        }
        <${Pager} next=${nextPageToken} />`,
      )}
    <//>`;
}

export const AuditLog = () => unavailable('The audit log exists') || html`<${Entries} />`;
