package dev.signalbox.core.queue;

/**
 * A snapshot of a namespace's run counts.
 *
 * @param weight its relative weight in the fair share
 * @param running the number of RUNNING runs
 * @param waiting the number of QUEUED runs
 */
public record NamespaceCounts(String name, int weight, int running, int waiting) {}
