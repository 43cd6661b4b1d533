// The top bar's links return to a list as the user has left it. All lists share one namespace filter.
import { href, queryString } from './router.js';

const LISTS = ['', 'jobs', 'runs', 'datasets'];
const KEY = 'signalbox-filters';

/** @type {{ namespace?: string | null, jobs?: string }} */
const remembered = JSON.parse(sessionStorage.getItem(KEY) ?? '{}');

/** @type {string | undefined} the current page, if it has a namespace filter */
let filteredPath;

/**
 * The run list's other filters are not remembered, because most come from links, such as those to a backfill's runs.
 * @param {{ path: string, query: URLSearchParams }} place
 */
export function rememberFilters({ path, query }) {
  const cleared = filteredPath === path;
  filteredPath = query.has('namespace') ? path : undefined;
  if (!LISTS.includes(path)) return;
  // A link to a list without the filter, such as to a job's runs, does not clear it.
  if (cleared || query.has('namespace')) remembered.namespace = query.get('namespace');
  if (path === 'jobs') remembered.jobs = String(query);
  sessionStorage.setItem(KEY, JSON.stringify(remembered));
}

/** @param {string} section */
export function sectionHref(section) {
  if (!LISTS.includes(section)) return href(section);
  const query = new URLSearchParams(section === 'jobs' ? remembered.jobs : '');
  return href(section) + queryString({ namespace: remembered.namespace, page: null, new: null, edit: null }, query);
}
