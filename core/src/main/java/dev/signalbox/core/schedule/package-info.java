/**
 * Scheduled times (ticks), their data intervals, and backfills. Tracks which ticks are due, were
 * missed, or wait for the previous tick's run or for other jobs. Must not know cron syntax or runs:
 * callers supply the times.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.schedule;
