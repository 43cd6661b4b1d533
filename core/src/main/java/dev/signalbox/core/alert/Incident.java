package dev.signalbox.core.alert;

import dev.signalbox.core.job.AlertEvent;

/**
 * Something that people are told.
 *
 * @param run its number; 0 if it has not begun
 * @param timeMs when, wall time, milliseconds since 1970
 * @param detail for people: why a run failed, or what came before a recovery
 */
public record Incident(AlertEvent event, String job, long run, long timeMs, String detail) {}
