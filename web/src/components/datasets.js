// Links to datasets and their jobs.
import { html } from '../core/html.js';
import { href } from '../core/router.js';

/** @type {(kind: 'job' | 'dataset', name?: string) => unknown} */
export const nameLink = (kind, name) => html`<a href=${href(`${kind}s/${name}`)}>${name}</a>`;

const DATASET_WAIT = /^((?:waits for )?(?:an update of )?dataset )([\w./-]+)(.*?)(?:(produced by job )(.*))?$/;
const WRITER = /^(.*, which (?:r\d+|a pending run) of )([\w./-]+)(.*)$/;

/** @param {string} text what something waits for */
export const isDatasetWait = (text) => DATASET_WAIT.test(text);

/** Links the dataset and its producers in a reason for waiting. */
export function linkedReason(text = '') {
  const [, before, dataset, after, by, producers = ''] = DATASET_WAIT.exec(text) ?? [];
  const jobs = producers.split(/(?<=^|, )([\w./-]+)/).map((part, at) => (at % 2 ? nameLink('job', part) : part));
  const [, which, writer, rest] = WRITER.exec(after ?? '') ?? [];
  const middle = writer ? [which, nameLink('job', writer), rest] : after;
  return dataset ? [before, nameLink('dataset', dataset), middle, by, jobs] : text;
}
