// Reads the tables and columns of a data source.
import { useEffect, useState } from 'preact/hooks';
import { api } from '../core/api.js';
import { ApiError, asApiError, send } from '../core/http.js';
import { connection } from '../core/live.js';
import { fullName } from '../core/session.js';
import { useStore } from '../core/store.js';

const COLUMNS_MAX = 20_000;
const QUEUED_MS_MAX = 3000;

/** @param {string} current the expression for the default schema */
const standard = (current) => `select nullif(table_schema, ${current}), table_name, column_name
  from information_schema.columns
  where lower(table_schema) not in ('information_schema', 'pg_catalog', 'mysql', 'performance_schema', 'sys')
  order by table_schema, table_name, ordinal_position`;

/** Each row is a table's path, then a column. @type {Record<string, string>} */
const QUERIES = {
  sqlite: `select m.name, p.name from sqlite_master m, pragma_table_info(m.name) p
    where m.type in ('table', 'view') order by m.name, p.cid`,
  duckdb: `select nullif(database_name, current_database()), nullif(schema_name, 'main'), table_name, column_name
    from duckdb_columns() where not internal order by 1 nulls first, 2 nulls first, 3, column_index`,
  postgresql: standard('current_schema()'),
  mysql: standard('database()'),
  mariadb: standard('database()'),
};

/** @typedef {import('./names.js').Table} Table */
/** @typedef {import('../core/query.js').Query<Table[]>} Catalog */

/**
 * @param {string | undefined} token
 * @param {AbortSignal} signal
 */
async function fetchTables(token, signal) {
  const startMs = Date.now();
  /** @type {Map<string, Table>} */
  const tables = new Map();
  for (;;) {
    const page = await send(api.fetchOutput({ token, wait: '2s' }), signal);
    token = page.token;
    for (const { row, statementEnd } of page.responses ?? []) {
      if (statementEnd?.error) throw new ApiError(400, { message: statementEnd.error });
      if (statementEnd) return [...tables.values()];
      const path = row?.values?.flatMap((value) => value.string ?? []) ?? [];
      const column = path.pop();
      const table = tables.get(path.join('.')) ?? { path, columns: [] };
      if (column) tables.set(path.join('.'), table);
      if (column) table.columns.push(column);
    }
    if (page.end) throw new ApiError(400, { message: page.jobStatus?.message });
    if (page.jobStatus?.code === 'PENDING' && Date.now() - startMs > QUEUED_MS_MAX)
      throw new ApiError(400, { message: 'The queue is full. Reload the tables later.' });
  }
}

/**
 * Runs the query as a SQL session, which lists of runs leave out. If the tab closes, the fetch timeout ends it.
 * @param {string} namespace
 * @param {Api.DataSource} source
 * @param {AbortSignal} signal
 */
async function readTables(namespace, { name, kind = '' }, signal) {
  const sql = { text: `${QUERIES[kind] ?? standard("''")} limit ${COLUMNS_MAX};\n`, datasource: name };
  const spec = { name: fullName(namespace, 'catalog'), tasks: [{ name: 'catalog', sql, input: true }] };
  const { id = '', token } = await send(api.submit({ spec, timeout: '60s', fetchTimeout: '10s' }));
  let end = /** @type {import('../core/http.js').Call<unknown>} */ (api.cancel(id, ''));
  try {
    const tables = await fetchTables(token, signal);
    end = api.closeInput(id);
    return tables;
  } finally {
    send(end).catch(() => {});
  }
}

/**
 * @param {string} namespace
 * @param {Api.DataSource | undefined} source
 * @returns {[Catalog, () => void]} the tables, and a function that reads them again
 */
export function useCatalog(namespace, source) {
  const { name, kind } = source ?? {};
  const key = `${namespace}/${name}`;
  const [catalog, setCatalog] = useState(/** @type {Catalog & { key?: string }} */ ({}));
  const [reloads, setReloads] = useState(0);
  const live = useStore(connection).state === 'live';
  const reload = () => setReloads((count) => count + 1);
  // biome-ignore lint/correctness/useExhaustiveDependencies: only a new connection is a reason to try again
  useEffect(() => {
    if (live && catalog.error?.transient) reload();
  }, [live]);
  useEffect(() => {
    if (!name || reloads < 0) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    readTables(namespace, { name, kind }, signal).then(
      (data) => signal.aborted || setCatalog({ key, data }),
      (thrown) => signal.aborted || setCatalog({ key, error: asApiError(thrown) }),
    );
    return () => controller.abort();
  }, [key, namespace, name, kind, reloads]);
  return [name ? (catalog.key === key ? catalog : {}) : { data: [] }, reload];
}
