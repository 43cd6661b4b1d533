// A picture is a result with one row and one column of a media type.
import { loaded } from '../components/layout.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { useQuery } from '../core/query.js';
import { textOf } from './values.js';

const TYPE = 'image/svg+xml';

/** @param {Api.ListResultsResponse_Result} result */
export const isPicture = ({ columns = [] }) => columns.length === 1 && columns[0].type === TYPE;

/**
 * In an img element an SVG cannot run scripts or load anything.
 * @param {{ source: import('../log/view.js').Source, result: Api.ListResultsResponse_Result }} props
 */
export function Picture({ source: { run, task, attempt }, result }) {
  const call = api.rows(run, { task, attempt, result: result.id, pageSize: 1 });
  const query = useQuery(Object.assign(call, { version: result.rowCount }));
  return loaded(query, ({ rows = [] }) => {
    const value = rows[0]?.values?.[0];
    const source = value && `data:${TYPE},${encodeURIComponent(textOf(value))}`;
    const text = `Picture of statement ${result.statement}. The next table has its numbers.`;
    return html`<div class="statement">
      <div class="toolbar row"><strong>Statement ${result.statement}</strong><span class="muted">picture</span></div>
      ${source && html`<div class="picture"><img src=${source} alt=${text} /></div>`}
    </div>`;
  });
}
