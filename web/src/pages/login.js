import { useState } from 'preact/hooks';
import { Field } from '../components/fields.js';
import { Notice, Problem } from '../components/layout.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { asApiError, send } from '../core/http.js';
import { assets, queryString, serverRoot, useTitle } from '../core/router.js';
import { session } from '../core/session.js';
import { useStore } from '../core/store.js';

/** @param {{ reason: string, optional: boolean }} props `reason` says why an earlier login has ended */
export function LoginPage({ reason, optional }) {
  useTitle('Log in');
  const sso = useStore(session).options?.sso;
  const [token, setToken] = useState('');
  const [error, setError] = useState(/** @type {{ message: string } | undefined} */ (undefined));
  const next = `/${location.pathname.slice(serverRoot.length)}${location.search}`;
  const ssoUrl = `${serverRoot}auth/login${queryString({ next })}`;

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    if (!/^[!-~]+$/.test(token.trim())) return setError({ message: 'This is not a token. A token starts with sbt_.' });
    if (location.protocol !== 'https:')
      return setError({ message: 'Logging in needs HTTPS. Open this page with https://.' });
    send(api.login(token.trim())).then(
      () => location.reload(),
      (thrown) => setError(asApiError(thrown)),
    );
  }

  return html`<main class="login"><form class="card" onSubmit=${submit}>
    <img src="${assets}logo.svg" alt="" width="44" height="44" />
    <h1>Log in to Signalbox</h1>
    ${reason && html`<${Notice}>Your login has ended: ${reason}<//>`}
    ${sso && html`<a class="button primary" href=${ssoUrl}>Use single sign-on</a><div class="divider">or</div>`}
    <${Field} label="API token" type="password" required placeholder="sbt_…" value=${token} onValue=${setToken}
      help=${html`An admin creates one with <code>signalbox auth token create</code>.`} />
    <${Problem} error=${error} />
    <button class=${sso ? '' : 'primary'}>Log in</button>
    ${optional && html`<button type="button" onClick=${() => location.reload()}>Continue without a login</button>`}
  </form></main>`;
}
