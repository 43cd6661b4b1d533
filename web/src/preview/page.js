// Shows an HTML artifact in the sandbox within frame.html, where it has no origin and cannot run scripts. It inherits
// that page's Content-Security-Policy, which allows inline styles, unlike ours, but no scripts and no requests.
import { html } from '../core/html.js';
import { assets } from '../core/router.js';
import { isWebLink, resolve } from './kinds.js';
import { MIB } from './source.js';

/** @typedef {import('./source.js').Source} Source */

export const PAGE_BYTES_MAX = 20 * MIB;

/** Browsers may connect to the hosts in these elements before they apply the policy. */
const CONNECTING_TAG = /<(?=(?:link|i?frame)[\s/>])/gi;

/**
 * Embeds the page's artifacts, and removes what the sandbox would block.
 * @param {Document} page
 * @param {Source} source
 */
async function selfContained(page, source) {
  for (const link of page.querySelectorAll('link[rel=stylesheet i]')) {
    const file = source.embed(link.getAttribute('href') ?? '');
    const textContent = file ? (await source.text(PAGE_BYTES_MAX, file)).text : '';
    const media = link.getAttribute('media') ?? '';
    link.replaceWith(Object.assign(page.createElement('style'), { textContent, media }));
  }
  const active = 'script, iframe, frame, object, embed, audio, video';
  if (page.querySelector(active)) source.notes.add("The preview leaves out this page's scripts, frames and media.");
  for (const element of page.querySelectorAll(`${active}, link, base, meta, source`)) element.remove();
  for (const image of page.querySelectorAll('img')) {
    const url = await source.embedImage(image.getAttribute('src') ?? '');
    for (const name of ['src', 'srcset']) image.removeAttribute(name);
    if (url) image.src = url;
  }
  for (const link of page.querySelectorAll('a, area')) {
    const url = link.getAttribute('href') ?? '';
    link.setAttribute('target', isWebLink(url) ? '_blank' : '_self');
    link.setAttribute('rel', 'noopener noreferrer');
    if (resolve(url, source.file, source.files)) source.notes.add('Open linked artifacts from the Files tab.');
    if (url.startsWith('#')) link.setAttribute('href', `about:srcdoc${url}`);
    else if (!isWebLink(url)) link.removeAttribute('href');
  }
  return page.documentElement.outerHTML.replace(CONNECTING_TAG, '&lt;');
}

/**
 * @param {Source} source
 * @param {(error?: unknown) => void} onDone the notes are complete only then
 */
export async function page(source, onDone) {
  const { text } = await source.text(PAGE_BYTES_MAX);
  /** @param {Event} event */
  async function fill(event) {
    const frame = /** @type {HTMLIFrameElement} */ (event.currentTarget);
    const sandbox = frame.contentDocument?.querySelector('iframe[sandbox]');
    if (!sandbox) throw new Error('The frame for the preview could not be loaded. A proxy may forbid frames.');
    // Our own parser would report each inline style as a violation of our policy.
    const parser = new /** @type {typeof window} */ (frame.contentWindow).DOMParser();
    const markup = await selfContained(parser.parseFromString(text, 'text/html'), source);
    // A new element, because navigating the old one would add an entry to the browser's history.
    sandbox.replaceWith(Object.assign(sandbox.cloneNode(), { srcdoc: markup }));
  }
  return html`<iframe class="page-preview" title=${source.file.path} src=${new URL('preview/frame.html', assets).href}
    onLoad=${(/** @type {Event} */ event) => fill(event).then(onDone, onDone)} />`;
}
