package dev.signalbox.core.queue;

/**
 * A snapshot of a queue's run counts.
 *
 * @param concurrency the maximum number of RUNNING runs
 * @param running the number of RUNNING runs
 * @param waiting the number of QUEUED runs
 */
public record QueueCounts(String name, int concurrency, int running, int waiting) {}
