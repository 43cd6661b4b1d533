package dev.signalbox.core.queue;

/** A snapshot of a namespace's fair-share weight, and its RUNNING and QUEUED runs. */
public record NamespaceCounts(String name, int weight, int running, int waiting) {}
