import { html } from '../core/html.js';

/**
 * Marks the matches of a search. It is never a regular expression, which could take the browser forever.
 * @param {string} text
 * @param {string} search
 */
function marked(text, search) {
  if (!search) return text;
  const literal = new RegExp(`(${search.replace(/[^\w\s]/g, '\\$&')})`, 'i');
  return text.split(literal).map((part, at) => (at % 2 ? html`<mark>${part}</mark>` : part));
}

/**
 * The link in the gutter has no text of its own, so copying lines copies only the log.
 * @param {import('./window.js').Line} line
 * @param {{ url?: string, current?: boolean, search?: string }} options
 */
export function drawLine({ position, number, stream, notice, pieces }, { url, current, search = '' }) {
  const classes = `line ${stream === 'STDERR' ? 'stderr' : ''} ${notice ? 'from-server' : ''} ${current ? 'current' : ''}`;
  const label = Number(number) ? number : '#';
  return html`<div key=${position} class=${classes}>
    ${url ? html`<a class="gutter" href=${url} tabindex="-1" data-number=${label} aria-label="Link to line ${label}"></a>` : html`<span class="gutter"></span>`}
    <span class="text">${pieces.map(({ text, classes }) => (classes ? html`<span class=${classes}>${marked(text, search)}</span>` : marked(text, search)))}${pieces.length ? '' : '\n'}</span>
  </div>`;
}
