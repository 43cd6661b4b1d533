// Loads the compiled SQL of a dbt node into the editor. It never runs it: only the user does.
import { useEffect } from 'preact/hooks';
import { Notice, Problem } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { useQuery } from '../core/query.js';
import { setParams, useLocation } from '../core/router.js';

/** @param {{ run: string, name: string, editor?: import('./editor.js').AceEditor }} props */
export function NodeQuery({ run, name, editor }) {
  const { data, error } = useQuery(api.tasks(run, { name }));
  const { sql, datasource } = data?.node ?? {};
  const hasRun = useLocation().query.has('run');
  useEffect(() => {
    if (!editor || !sql || hasRun) return;
    editor.setValue(sql, -1);
    if (datasource) setParams({ source: datasource }, true);
  }, [editor, sql, datasource, hasRun]);
  if (!data) return html`<${Problem} error=${error} />`;
  /** @param {string} task */
  const link = (task) => html`<a href=${runHref(run, { task })}>${task}</a>`;
  if (!sql) return html`<${Notice}>${run} has no compiled SQL of ${link(name)}.<//>`;
  const model = data.tasks?.[0].checkOf;
  return html`<${Notice} tone="busy">This is the query of ${link(name)}${model && html`, a test of ${link(model)}`}.
    ${!datasource && ' Its task names no data source, so choose the one with its database.'}<//>`;
}
