// The names that completion offers.

/** @typedef {{ path: string[], columns: string[] }} Table `path` omits the default database and schema */

const RESERVED = /^(desc|end|from|group|limit|order|select|table|to|user|where)$/;

/**
 * A dotted name as a query must spell it.
 * @param {string[]} path
 * @param {string | undefined} kind
 */
export function quoted(path, kind) {
  const quote = kind === 'mysql' || kind === 'mariadb' ? '`' : '"';
  /** @param {string} name */
  const plain = (name) => /^[a-z_]\w*$/.test(name) && name === name.toLowerCase() && !RESERVED.test(name);
  return path.map((name) => (plain(name) ? name : quote + name.replaceAll(quote, quote + quote) + quote)).join('.');
}

/**
 * After `schema.` these are its tables, and after `table.` its columns. After an alias they are all columns.
 * @param {Table[]} tables
 * @param {string | undefined} kind
 * @param {string} before the line up to the word that is being typed
 */
export function completions(tables, kind, before) {
  const qualifier = /(\w+|"[^"]+"|`[^`]+`)\.$/.exec(before)?.[1].replace(/["`]/g, '').toLowerCase();
  /** @type {(path: string[], meta: string) => { caption: string, value: string, meta: string, score: number }} */
  const entry = (path, meta) => ({ caption: path.join('.'), value: quoted(path, kind), meta, score: 100 });
  /** @param {number} at */
  const named = (at) => tables.filter(({ path }) => qualifier && path.at(at)?.toLowerCase() === qualifier);
  if (named(-2).length) return named(-2).map(({ path }) => entry(path.slice(-1), 'table'));
  const columns = new Set((named(-1).length ? named(-1) : tables).flatMap((table) => table.columns));
  return [
    ...(qualifier ? [] : tables.map(({ path }) => entry(path, 'table'))),
    ...[...columns].map((name) => entry([name], 'column')),
  ];
}
