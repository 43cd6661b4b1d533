/**
 * Follows a run until it ends, and turns fetched pages into logs, tables and progress. Does not
 * handle reconnecting after a crash.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.follow;
