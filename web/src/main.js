import { render } from 'preact';
import { App } from './app.js';
import { html } from './core/html.js';
import { changes, followChanges } from './core/live.js';
import { loadSession } from './core/session.js';
import { sleep } from './core/store.js';

// A page that reads before the stream has begun must read again, so give the stream a head start.
const streaming = Promise.race([
  new Promise((resolve) => changes.subscribe(resolve)),
  sleep(document.hidden ? 0 : 250),
]);
followChanges();
loadSession();
await streaming;
render(html`<${App} />`, /** @type {HTMLElement} */ (document.getElementById('app')));
