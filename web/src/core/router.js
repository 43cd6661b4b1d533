import { useEffect } from 'preact/hooks';
import { Store, useStore } from './store.js';

/** The URL of the UI's files. Other URLs derive from it, so the UI works below any path. */
export const assets = new URL(
  '.',
  /** @type {HTMLScriptElement} */ (document.querySelector('script[type=module]')).src,
);
export const uiRoot = new URL('../..', assets).pathname;
export const serverRoot = new URL('../../..', assets).pathname;

/** @typedef {Record<string, string | number | boolean | null | undefined | string[]>} Params */

function current() {
  const path = location.pathname.slice(uiRoot.length).replace(/\/+$/, '');
  const query = new URLSearchParams(location.search);
  try {
    return { path: decodeURIComponent(path), query };
  } catch {
    return { path, query };
  }
}

const place = new Store(current());

export const useLocation = () => useStore(place);

/**
 * Empty values remove their parameter.
 * @param {object} params
 */
export function queryString(params, query = new URLSearchParams()) {
  for (const [name, value] of Object.entries(params)) {
    query.delete(name);
    for (const each of [value].flat()) if (each) query.append(name, String(each));
  }
  return query.size ? `?${query}` : '';
}

/**
 * @param {string} path such as `jobs/team-a/nightly`
 * @param {Params} params
 */
export const href = (path, params = {}) =>
  uiRoot + path.split('/').map(encodeURIComponent).join('/') + queryString(params);

/**
 * The current page with other parameters.
 * @param {Params} params
 */
export const hrefWith = (params) => location.pathname + queryString(params, new URLSearchParams(location.search));

/** @param {string} url */
export function navigate(url, replace = false) {
  const from = location.pathname;
  history[replace ? 'replaceState' : 'pushState'](null, '', url);
  place.set(current());
  if (location.pathname !== from) {
    scrollTo(0, 0);
    document.querySelector('main')?.focus({ preventScroll: true });
  }
}

/** @param {Params} params */
export const setParams = (params, replace = false) => navigate(hrefWith(params), replace);

/** @param {string} title */
export function useTitle(title) {
  useEffect(() => {
    document.title = `${title} · Signalbox`;
  }, [title]);
}

// The browser resolves the icon's relative URL again whenever the page's URL changes.
const icon = /** @type {HTMLLinkElement | null} */ (document.querySelector('link[rel=icon]'));
icon?.setAttribute('href', icon.href);

addEventListener('popstate', () => place.set(current()));
addEventListener('click', (event) => {
  const target = /** @type {Element} */ (event.target).closest('a')?.getAttribute('href');
  const modified = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
  if (target?.startsWith(uiRoot) && !modified && !event.defaultPrevented) {
    event.preventDefault();
    navigate(target, target === location.pathname + location.search);
  }
});
