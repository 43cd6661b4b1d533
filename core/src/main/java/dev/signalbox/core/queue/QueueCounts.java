package dev.signalbox.core.queue;

/** A snapshot of a queue's concurrency limit, and its RUNNING and QUEUED runs. */
public record QueueCounts(String name, int concurrency, int running, int waiting) {}
