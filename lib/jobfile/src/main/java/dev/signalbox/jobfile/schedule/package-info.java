/**
 * Cron syntax, holiday files, and the times that a schedule means in a time zone. Must not know
 * YAML.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.schedule;
