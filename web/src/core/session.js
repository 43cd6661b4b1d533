// Who the user is, and what their roles allow. The server enforces the roles; the UI only hides what would fail.
import { api } from './api.js';
import { asApiError, send } from './http.js';
import { Store, sleep } from './store.js';

const ROLES = ['viewer', 'runner', 'editor', 'admin'];

/** @type {Store<{ user?: Api.TokenInfo, options?: Api.LoginOptions, problem?: string }>} */
export const session = new Store({});

/** Resolves when the server has identified or rejected the user. */
export async function loadSession() {
  for (;;) {
    const [options, user] = await Promise.allSettled([send(api.loginOptions()), send(api.whoAmI())]);
    if (options.status === 'fulfilled') session.update({ options: options.value });
    if (user.status === 'fulfilled') return session.update({ user: user.value });
    const error = asApiError(user.reason);
    if (error.status === 401) return;
    session.update({ problem: error.message });
    await sleep(2000);
  }
}

/** @param {string} name a full name, which the API takes only without the default namespace */
export const canonicalName = (name) => name.replace(/^default\//, '');

/** @param {string} name such as `team-a/nightly` */
export const namespaceOf = (name) => (name.includes('/') ? name.split('/')[0] : 'default');

/**
 * @param {string} namespace
 * @param {string} name
 */
export const fullName = (namespace, name) => (namespace === 'default' ? name : `${namespace}/${name}`);

/**
 * @param {'viewer' | 'runner' | 'editor' | 'admin'} role
 * @param {string} [namespace] `*` for all of them; omitted for any one
 */
export const can = (role, namespace) =>
  (session.value.user?.grants ?? []).some(
    (grant) =>
      ROLES.indexOf(grant.role ?? '') >= ROLES.indexOf(role) &&
      (!namespace || grant.namespace === '*' || grant.namespace === namespace),
  );

/**
 * The start of a new name for a form: the filtered namespace, or else one that the user may edit.
 * @param {string | null} [filter]
 */
export function namePrefix(filter) {
  const own = session.value.user?.grants?.map((grant) => grant.namespace) ?? [];
  return fullName([filter, 'default', ...own].find((name) => name && can('editor', name)) ?? 'default', '');
}

/**
 * @param {'runner' | 'editor'} role
 * @param {string | undefined} name a full name
 */
export const canOn = (role, name) => can(role, namespaceOf(name ?? ''));
