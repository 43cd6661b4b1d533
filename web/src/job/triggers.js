// Reads a job's schedule text, such as `every 1h`, `on a and b` or `every 1h, or on a`.
import { isDatasetWait } from '../components/datasets.js';

/** @param {Api.KeptJob} job */
export const hasTimes = ({ schedule }) => !!schedule && !schedule.startsWith('on ');

/** @param {Api.KeptJob} job */
export const hasTrigger = ({ schedule = '' }) => /(^|, or )on /.test(schedule);

/**
 * Whether the job can be run for a past time: by its schedule, or by the windows of its datasets.
 * @param {Api.KeptJob} job
 */
export const hasWindows = (job) => hasTimes(job) || !!job.triggeredByWindow;

/**
 * A trigger that has only some of its datasets also waits, but is not due.
 * @param {Api.KeptJob} job
 */
export const isOverdue = (job) => !!job.waitsFor && !(hasTrigger(job) && isDatasetWait(job.waitsFor));

/** @param {Api.KeptJob} job from a server that may be too old to describe schedules */
export const scheduleWords = (job) => job.scheduleDescription ?? job.schedule;
