import { useState } from 'preact/hooks';
import { Button } from '../components/dialog.js';
import { Card, Empty, loaded } from '../components/layout.js';
import { runHref } from '../components/runs.js';
import { labelOf, StateIcon, stateOf, toneOf } from '../components/state.js';
import { useNow } from '../components/time.js';
import { api } from '../core/api.js';
import { count, duration, elapsedMs } from '../core/format.js';
import { html } from '../core/html.js';
import { onRun, useQuery } from '../core/query.js';

const PAGE_ROWS = 200;
const TICKS_MAX = 6;
const STEPS_MS = [1, 10, 100, 1000, 5000, 15_000, 60_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000].flatMap(
  (ms) => [ms, 2 * ms],
);

/** @param {Api.TaskGraph_Node} task */
const startOf = (task) =>
  Date.parse(task.attempts?.find((attempt) => attempt.startTime)?.startTime ?? '') || Number.MAX_VALUE;

/** @param {{ run: Api.Run, tasks: Api.TaskGraph_Node[] }} props */
function Bars({ run, tasks }) {
  const nowMs = useNow(!run.endTime);
  const [shown, setShown] = useState(PAGE_ROWS);
  const startMs = Date.parse(run.startTime ?? '');
  const totalMs = Math.max(1, elapsedMs(run, nowMs) ?? 0);
  const stepMs = STEPS_MS.find((ms) => totalMs / ms <= TICKS_MAX) ?? totalMs / TICKS_MAX;
  /** @param {number} ms */
  const share = (ms) => `${Math.min(100, Math.max(0, (100 * ms) / totalMs))}%`;
  const ticks = Array.from({ length: Math.ceil((0.92 * totalMs) / stepMs) }, (_, at) => at * stepMs);
  return html`<div class="timeline" style=${{ '--step': share(stepMs) }}>
      <div class="lane" aria-hidden="true"><span></span>
        <div class="track ticks">${ticks.map((ms) => html`<span style=${{ left: share(ms) }}>${ms ? duration(ms) : '0'}</span>`)}</div>
      </div>
      ${tasks.slice(0, shown).map((task) => {
        const attempts = (task.attempts ?? []).filter((attempt) => attempt.startTime);
        return html`<div class="lane" key=${task.name}>
          <a class="state quiet" href=${runHref(run.id, { task: task.name })} title=${task.name}><${StateIcon} state=${stateOf(task)} labelled /><span>${task.name}</span></a>
          <div class="track">
            ${attempts.map((attempt) => {
              const ms = elapsedMs(attempt, nowMs) ?? 0;
              const label = `${task.name}, attempt ${attempt.number}: ${labelOf(attempt.state)}, ${duration(ms)}`;
              return html`<a class="bar tone-${toneOf(attempt.state)}" href=${runHref(run.id, { task: task.name, attempt: attempt.number })} title=${label} aria-label=${label}
                style=${{ left: share(Date.parse(attempt.startTime ?? '') - startMs), width: share(ms) }}></a>`;
            })}
          </div>
          <span class="muted">${attempts.length > 0 && duration(attempts.reduce((sum, attempt) => sum + (elapsedMs(attempt, nowMs) ?? 0), 0))}</span>
        </div>`;
      })}
    </div>
    ${tasks.length > shown && html`<div class="card-footer row"><span class="muted">${count(shown)} of ${count(tasks.length)} tasks</span><div class="actions"><${Button} onClick=${() => setShown(shown * 2)}>Show more<//></div></div>`}`;
}

/** @param {{ run: Api.Run }} props */
export function Timeline({ run }) {
  const { id = '' } = run;
  const query = useQuery(api.runGraph(id), onRun(id));
  return html`<${Card}>
    ${loaded(query, ({ nodes = [] }) =>
      run.startTime
        ? html`<${Bars} run=${run} tasks=${[...nodes].sort((a, b) => startOf(a) - startOf(b))} />`
        : html`<${Empty} title="This run has not started" />`,
    )}
  <//>`;
}
