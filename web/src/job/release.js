import { Button, confirmChange } from '../components/dialog.js';
import { api } from '../core/api.js';
import { html } from '../core/html.js';
import { send } from '../core/http.js';
import { canOn } from '../core/session.js';

/**
 * A button that is shown if one of the reasons is a wait behind a failed run.
 * @param {{ job: string, reasons: string[] }} props
 */
export function Release({ job, reasons }) {
  const advised = reasons.some((reason) => `${reason};`.includes(`signalbox job release ${job};`));
  if (!canOn('runner', job) || !advised) return null;
  const release = () =>
    confirmChange({
      title: `Release the waits of ${job}`,
      action: 'Release',
      danger: true,
      text: 'Its runs that wait behind a failed run start now, and may read incomplete data.',
      onSubmit: () => send(api.releaseWaits(job, {})),
    });
  return html`<${Button} onClick=${release}>Release…<//>`;
}
