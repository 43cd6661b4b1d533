// The days of a dataset, one column for each week.
import { Card } from '../components/layout.js';
import { html } from '../core/html.js';

/** The tone and the words of each state. @type {Record<string, [string, string]>} */
const STATES = {
  COMPLETE: ['ok', 'complete'],
  PARTIAL: ['warn', 'partly missing'],
  MISSING: ['warn', 'missing'],
  FAILED: ['bad', 'failed'],
  ACTIVE: ['busy', 'being written'],
  OFF: ['idle', 'not scheduled'],
};
const GAPS = ['PARTIAL', 'MISSING', 'FAILED'];
const GAPS_LISTED_MAX = 10;
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/**
 * Joins consecutive days with the same kind of gap.
 * @param {Api.DatasetDay[]} days
 * @returns {string[]} the latest first
 */
function gapsOf(days) {
  const gaps = [];
  let first = 0;
  for (const [at, { date, state = '' }] of days.entries()) {
    if (days[at + 1]?.state === state) continue;
    const range = at === first ? date : `${days[first].date} to ${date}`;
    if (GAPS.includes(state)) gaps.unshift(`${range} (${STATES[state][1]})`);
    first = at + 1;
  }
  return gaps;
}

/** @param {{ state?: string, title?: string, style?: object }} props */
const Day = ({ state = '', ...rest }) =>
  html`<span class="day tone-${STATES[state]?.[0]} ${state.toLowerCase()}" ...${rest}></span>`;

/** @param {{ days: Api.DatasetDay[] }} props */
export function Calendar({ days }) {
  const offset = (new Date(days[0].date ?? '').getUTCDay() + 6) % 7;
  const cells = days.map(({ date = '', state = '' }, at) => {
    const gridColumn = Math.floor((at + offset) / 7) + 1;
    const labelled = date.endsWith('-01') || (at === 0 && date.slice(8) < '15');
    const month = html`<small style=${{ gridColumn, gridRow: 1 }}>${MONTHS[Number(date.slice(5, 7)) - 1]}</small>`;
    const place = { gridColumn, gridRow: ((at + offset) % 7) + 2 };
    return html`${labelled && month}<${Day} state=${state} title="${date}: ${STATES[state]?.[1]}" style=${place} />`;
  });
  const gaps = gapsOf(days);
  const more = gaps.length > GAPS_LISTED_MAX ? `, and ${gaps.length - GAPS_LISTED_MAX} earlier` : '';
  const legend = Object.entries(STATES).map(
    ([state, [, words]]) => html`<span><${Day} state=${state} /> ${words}</span>`,
  );
  return html`<${Card} title=${html`Windows <span class="count">${days[0].date} to ${days.at(-1)?.date}</span>`}>
    <div class="calendar">
      <div class="days" aria-hidden="true">${cells}</div>
      <p class="key muted" aria-hidden="true">${legend}</p>
      <p>${gaps.length ? `Gaps: ${gaps.slice(0, GAPS_LISTED_MAX).join(', ')}${more}.` : 'There are no gaps.'}</p>
    </div>
  <//>`;
}
