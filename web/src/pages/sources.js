// The data sources of one namespace.
import { useState } from 'preact/hooks';
import { Button, confirmChange, DialogForm, openDialog } from '../components/dialog.js';
import { Field, Filter, useNamespaces } from '../components/fields.js';
import { Card, loaded } from '../components/layout.js';
import { ACTIONS, table } from '../components/table.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { send } from '../core/http.js';
import { onTopic, useQuery } from '../core/query.js';
import { useLocation } from '../core/router.js';
import { can, fullName, session } from '../core/session.js';

/** @param {{ namespace: string, stored?: Api.DataSource }} props */
function SourceForm({ namespace, stored }) {
  const [name, setName] = useState(stored?.name ?? '');
  const [url, setUrl] = useState(stored?.url ?? '');
  const [user, setUser] = useState(stored?.user ?? '');
  const [passwordSecret, setSecret] = useState(stored?.passwordSecret ?? '');
  const onSubmit = () =>
    send(api.setDataSource({ name: fullName(namespace, name.trim()), url: url.trim(), user, passwordSecret }));
  return html`<${DialogForm} title="Set ${stored?.name ?? 'a data source'} in ${namespace}" action="Save"
    onSubmit=${onSubmit}>
    ${!stored && html`<${Field} label="Name" required value=${name} onValue=${setName} />`}
    <${Field} label="URL" required value=${url} onValue=${setUrl} help="Such as postgresql://db.example/shop." />
    <${Field} label="User" value=${user} onValue=${setUser} />
    <${Field} label="Secret" value=${passwordSecret} onValue=${setSecret}
      help="The secret that holds the password, not the password itself." />
  <//>`;
}

/** @param {{ namespace: string }} props */
function Sources({ namespace }) {
  const list = useQuery(api.dataSources(namespace), onTopic('values'));
  /** @param {string} name */
  const remove = (name) =>
    confirmChange({
      title: `Delete ${name}`,
      action: 'Delete',
      danger: true,
      text: 'Tasks that use this data source will fail. The database is not changed.',
      onSubmit: () => send(api.deleteValue('dataSources', name)),
    });
  /** @param {Api.DataSource} stored */
  const buttons = (stored) =>
    stored.namespace &&
    can('editor', namespace) &&
    html`<${Button} aria-label="Edit ${stored.name}" onClick=${() => edit(namespace, stored)}>Edit<//>${' '}
      <${Button} aria-label="Delete ${stored.name}"
        onClick=${() => remove(fullName(namespace, stored.name ?? ''))}>Delete<//>`;
  /** @param {Api.DataSource} source */
  const database = ({ url, kind, problem }) =>
    html`<div class="clipped mono" title=${url}>${url ?? `${kind}, of the server`}</div>
      ${problem && html`<div class="note">${problem}</div>`}`;
  return loaded(list, ({ dataSources = [] }) =>
    table(dataSources, ({ name }) => name, [
      ['Name', ({ name }) => name, 'text'],
      ['Database', database, 'grow half'],
      ['Secret', ({ passwordSecret }) => passwordSecret, 'wide'],
      [ACTIONS, buttons, 'tight'],
    ]),
  );
}

/** @type {(namespace: string, stored?: Api.DataSource) => void} */
const edit = (namespace, stored) => openDialog(html`<${SourceForm} namespace=${namespace} stored=${stored} />`);

export function DataSources() {
  const granted = session.value.user?.grants?.map((grant) => grant.namespace).filter((name) => name !== '*') ?? [];
  const [first = 'default', ...others] = new Set([...useNamespaces(), ...granted]);
  const namespace = useLocation().query.get('namespace') || first;
  const actions = html`<${Filter} name="namespace" label="Namespace" options=${[['', first], ...others]} />
    ${can('editor', namespace) && html`<${Button} icon="plus" onClick=${() => edit(namespace)}>New data source<//>`}`;
  return html`<${Card} title="Data sources" actions=${actions}><${Sources} key=${namespace} namespace=${namespace} /><//>`;
}
