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
 * The only text of a line's element is the line and its line feed.
 * @param {import('./window.js').Line} line
 * @param {{ url?: string, current?: boolean, search?: string }} options
 */
export function drawLine({ position, number, stream, notice, continues, pieces }, { url, current, search = '' }) {
  const classes = ['line', stream === 'STDERR' && 'stderr', notice && 'from-server', current && 'current'];
  const label = Number(number) ? number : '#';
  const gutter = url
    ? html`<a class="gutter" href=${url} tabindex="-1" data-number=${label} aria-label="Link to line ${label}"></a>`
    : html`<span class="gutter"></span>`;
  const spans = pieces.map(({ text, classes }) =>
    classes ? html`<span class=${classes}>${marked(text, search)}</span>` : marked(text, search),
  );
  return html`<div key=${position} class=${classes.filter(Boolean).join(' ')}>
    ${gutter}<span class="text">${spans}${!continues && '\n'}</span>
  </div>`;
}

/**
 * Copies the text of the selected lines. Browsers would add line breaks between their elements.
 * @param {ClipboardEvent} event
 */
export function copyLines(event) {
  const range = getSelection()?.getRangeAt(0);
  if (!range || !(/** @type {Element} */ (event.currentTarget).contains(range.commonAncestorContainer))) return;
  event.clipboardData?.setData('text/plain', range.toString());
  event.preventDefault();
}
