// The peak memory and CPU time of a job's runs, as bar charts.
import { Card } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { toneOf } from '../components/state.js';
import { bytes, duration, durationMs } from '../core/format.js';
import { html } from '../core/html.js';

/**
 * @param {{ title: string, runs: Api.Run[], figure: (run: Api.Run) => number, format: (value: number) => string }} props
 */
function Chart({ title, runs, figure, format }) {
  const highest = Math.max(...runs.map(figure));
  return html`<figure class="usage-chart">
    <figcaption>${title} <span class="muted">highest ${format(highest)}</span></figcaption>
    <div>${runs.map((run) => {
      const label = `${title} of ${run.id}: ${figure(run) ? format(figure(run)) : 'not measured'}`;
      const height = `${(100 * figure(run)) / (highest || 1)}%`;
      return html`<a key=${run.id} href=${runHref(run.id)} title=${label} aria-label=${label} tabindex="-1">
        <span class="bar tone-${toneOf(run.state)}" style=${{ height }}></span>
      </a>`;
    })}</div>
  </figure>`;
}

/** @param {{ runs: Api.Run[] }} props newest run first */
export function UsageCharts({ runs }) {
  if (!runs.some((run) => run.cpuTime)) return null;
  const oldestFirst = [...runs].reverse();
  /** @param {Api.Run} run */
  const peakBytes = (run) => Number(run.peakMemoryBytes ?? 0);
  /** @param {Api.Run} run */
  const cpuMs = (run) => durationMs(run.cpuTime);
  return html`<${Card} title="Resource usage"><div class="usage-charts">
    <${Chart} title="Peak memory" runs=${oldestFirst} figure=${peakBytes} format=${bytes} />
    <${Chart} title="CPU time" runs=${oldestFirst} figure=${cpuMs} format=${duration} />
  </div><//>`;
}
