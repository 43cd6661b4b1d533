/**
 * Scheduled times (ticks), their data intervals, and backfills. Decides which ticks are due, were
 * missed, or wait for other runs, and starts their runs. Must not know cron syntax: the leader
 * supplies the times.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.schedule;
