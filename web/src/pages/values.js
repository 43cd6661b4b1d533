// Variables, and the names of secrets.
import { useState } from 'preact/hooks';
import { Button, confirmChange, DialogForm, openDialog } from '../components/dialog.js';
import { Field, NamespaceFilter } from '../components/fields.js';
import { Card, Empty, FullName, loaded } from '../components/layout.js';
import { ACTIONS, Pager, table } from '../components/table.js';
import { Time } from '../components/time.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { send } from '../core/http.js';
import { onTopic, useQuery } from '../core/query.js';
import { useLocation } from '../core/router.js';
import { can, canOn, namePrefix } from '../core/session.js';

/** @typedef {'variable' | 'secret'} Kind */

/** @param {{ kind: Kind, stored?: Api.SharedValue }} props */
function ValueForm({ kind, stored }) {
  const prefix = namePrefix(useLocation().query.get('namespace'));
  const [name, setName] = useState(stored?.name ?? prefix);
  const [value, setValue] = useState(stored?.value ?? '');
  const [from, setFrom] = useState(stored?.from ?? '');
  const source = from.trim() ? { from: from.trim() } : { value };
  const onSubmit = () => send(api.setValue(`${kind}s`, { name: name.trim(), ...source }));
  return html`<${DialogForm} title=${stored ? `Set ${name}` : `Set a ${kind}`} action="Save" onSubmit=${onSubmit}>
    ${
      !stored &&
      html`<${Field} label="Name" required value=${name} onValue=${setName}
      help="Such as region, or team-a/region in a namespace. A ${kind} with the same name is replaced." />`
    }
    ${
      !from.trim() &&
      html`<${Field} label="Value" rows=${4} required=${kind === 'secret'} value=${value} onValue=${setValue}
      help=${kind === 'secret' && 'It is stored encrypted, and cannot be shown again.'} />`
    }
    ${
      kind === 'secret' &&
      html`<${Field} label="Location in a store" value=${from} onValue=${setFrom}
      help="Instead, each attempt can read the secret from a location such as vault:kv/team/db#password." />`
    }
  <//>`;
}

/** @param {{ kind: Kind, title: string, usage: string }} props */
function Values({ kind, title, usage }) {
  const { query } = useLocation();
  const list = useQuery(
    api.values(`${kind}s`, {
      namespace: query.get('namespace') ?? '',
      pageSize: 100,
      pageToken: query.get('page') ?? '',
    }),
    onTopic('values'),
  );
  /** @param {Api.SharedValue} [stored] */
  const edit = (stored) => openDialog(html`<${ValueForm} kind=${kind} stored=${stored} />`);
  /** @param {string} name */
  const remove = (name) =>
    confirmChange({
      title: `Delete ${name}`,
      action: 'Delete',
      danger: true,
      text: `Tasks that use this ${kind} will fail.`,
      onSubmit: () => send(api.deleteValue(`${kind}s`, name)),
    });
  /** @param {Api.SharedValue} stored */
  const buttons = (stored) =>
    canOn('editor', stored.name) &&
    html`<${Button} aria-label="Edit ${stored.name}" onClick=${() => edit(stored)}>Edit<//>${' '}
      <${Button} aria-label="Delete ${stored.name}" onClick=${() => remove(stored.name ?? '')}>Delete<//>`;
  const actions = html`<${NamespaceFilter} />
    ${can('editor') && html`<${Button} icon="plus" onClick=${() => edit()}>New ${kind}<//>`}`;
  return html`<${Card} title=${title} actions=${actions}>
    ${loaded(list, ({ values = [], nextPageToken }) =>
      values.length
        ? html`${table(values, ({ name }) => name, [
            ['Name', ({ name }) => html`<span class="name"><${FullName} name=${name} /></span>`, 'text'],
            [
              'Value',
              ({ value, from }) =>
                kind === 'secret'
                  ? html`<span class="muted">${from ? `From ${from}` : 'Hidden'}</span>`
                  : html`<div class="clipped mono" title=${value}>${value}</div>`,
              kind === 'secret' ? 'wide' : 'grow half',
            ],
            [
              'Changed',
              ({ time, author }) => html`<${Time} time=${time} />${author && html`<div class="note">${author}</div>`}`,
              'wide',
            ],
            [ACTIONS, buttons, 'tight'],
          ])}<${Pager} next=${nextPageToken} />`
        : html`<${Empty} title="There are no ${kind}s" command=${usage}>
            The jobs of a namespace can use its ${kind}s:
          <//>`,
    )}
  <//>`;
}

export const Variables = () =>
  html`<${Values} kind="variable" title="Variables" usage=${`env: {REGION: "$\{vars.region}"}`} />`;
export const Secrets = () =>
  html`<${Values} kind="secret" title="Secrets" usage=${`env: {PASSWORD: "$\{secrets.db-password}"}`} />`;
