// The tables and columns of a data source, for completion.
import { api } from '../core/api.js';
import { send } from '../core/http.js';
import { fullName } from '../core/session.js';
import { textOf } from './values.js';

const COLUMNS_MAX = 20_000;
const STANDARD = `select table_name, column_name from information_schema.columns
  where lower(table_schema) not in ('information_schema', 'pg_catalog', 'mysql', 'performance_schema', 'sys')
  order by table_name, ordinal_position`;

/** @type {Record<string, string>} */
const QUERIES = {
  sqlite: `select m.name, p.name from sqlite_master m, pragma_table_info(m.name) p
    where m.type in ('table', 'view') order by m.name, p.cid`,
  duckdb: 'select table_name, column_name from duckdb_columns() where not internal order by table_name, column_index',
};

/** @typedef {Map<string, string[]>} Catalog the columns of each table */

/**
 * Runs a query as a SQL session, which lists of runs leave out.
 * @param {string} namespace
 * @param {Api.DataSource} source
 * @returns {Promise<Catalog>}
 */
export async function readCatalog(namespace, { name, kind = '' }) {
  const sql = { text: `${QUERIES[kind] ?? STANDARD} limit ${COLUMNS_MAX};`, datasource: name };
  const spec = { name: fullName(namespace, 'catalog'), tasks: [{ name: 'catalog', sql, input: true }] };
  const job = await send(api.submit({ spec, timeout: '60s', fetchTimeout: '60s' }));
  // The end of the input is accepted once the task has started.
  while (!(await send(api.closeInput(job.id ?? ''))).closed);
  /** @type {Catalog} */
  const tables = new Map();
  for (let page = /** @type {Api.FetchResponse} */ ({ token: job.token }); !page.end; ) {
    page = await send(api.fetchOutput({ token: page.token, wait: '20s' }));
    for (const { row } of page.responses ?? []) {
      const [table, column] = row?.values?.map(textOf) ?? [];
      if (row) tables.set(table, [...(tables.get(table) ?? []), column]);
    }
  }
  return tables;
}

/**
 * A name as a query must spell it.
 * @param {string} name
 * @param {string | undefined} kind
 */
export function quoted(name, kind) {
  const quote = kind === 'mysql' || kind === 'mariadb' ? '`' : '"';
  return /^[a-z_][a-z0-9_]*$/.test(name) ? name : quote + name.replaceAll(quote, quote + quote) + quote;
}
