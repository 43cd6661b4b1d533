// Which artifacts have a preview, and how they refer to each other.

/** @type {Record<string, string>} */
export const IMAGE_TYPES = {
  avif: 'image/avif',
  gif: 'image/gif',
  jpeg: 'image/jpeg',
  jpg: 'image/jpeg',
  png: 'image/png',
  svg: 'image/svg+xml',
  webp: 'image/webp',
};

/** The file extensions of each kind, in the order of a run's summary. */
const KINDS = Object.entries({
  markdown: ['md', 'markdown'],
  html: ['html', 'htm'],
  image: Object.keys(IMAGE_TYPES),
  csv: ['csv', 'tsv', 'csv.gz', 'tsv.gz'],
  binaryTable: ['parquet', 'xlsx'],
  jsonLines: ['jsonl', 'ndjson', 'jsonl.gz', 'ndjson.gz'],
  text: ['txt', 'log', 'json', 'sql', 'xml', 'yaml', 'yml'],
});

/** @param {Api.Artifact} file */
export const extensionOf = ({ path = '' }) => /\.(\w+(?:\.gz)?)$/i.exec(path)?.[1].toLowerCase() ?? '';

/** @param {Api.Artifact} file */
const rankOf = (file) => KINDS.findIndex(([, extensions]) => extensions.includes(extensionOf(file)));

/** @type {(file: Api.Artifact) => string | undefined} */
export const kindOf = (file) => KINDS[rankOf(file)]?.[0];

/** @param {Api.Artifact} file */
export const idOf = ({ task, path }) => `${task}/${path}`;

/**
 * The files for a run's summary, beginning with the one that is most likely its report.
 * @param {Api.Artifact[]} files
 */
export function forSummary(files) {
  /** @param {Api.Artifact} file */
  const order = (file) => 2 * rankOf(file) + (/(^|\/)(summary|index)\.\w+$/i.test(file.path ?? '') ? 0 : 1);
  const byDepth = files.toSorted((a, b) => (a.depth ?? 0) - (b.depth ?? 0));
  const deepest = new Map(byDepth.map(({ path, depth }) => [path, depth]));
  /** @param {Api.Artifact} file */
  const replaced = (file) => Number(file.depth !== deepest.get(file.path));
  return files
    .filter((file) => !['text', 'jsonLines'].includes(kindOf(file) ?? 'text'))
    .sort((a, b) => order(a) - order(b) || replaced(a) - replaced(b));
}

/**
 * The artifact that a relative URL names: that of the same task, or else the only one with that path.
 * @param {string} url
 * @param {Api.Artifact} from the file that contains the URL
 * @param {Api.Artifact[]} files
 */
export function resolve(url, from, files) {
  if (/^([a-z][a-z\d+.-]*:|[/\\#]|$)/i.test(url.trim())) return undefined;
  try {
    const base = `file:///${from.path?.split('/').map(encodeURIComponent).join('/')}`;
    const path = decodeURIComponent(new URL(url, base).pathname.slice(1));
    const matches = files.filter((file) => file.path === path);
    return matches.length === 1 ? matches[0] : matches.find((file) => file.task === from.task);
  } catch {
    return undefined;
  }
}

/** @param {string} url */
export const isWebLink = (url) => /^(https?:\/\/|mailto:)/i.test(url);
