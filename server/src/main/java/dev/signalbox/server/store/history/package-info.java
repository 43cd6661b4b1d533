/**
 * Stores finished runs in SQLite segments, and finds them on other servers. Only the newest segment
 * changes. It may lose runs that the Raft log can reproduce, but none that a snapshot relies on.
 */
@NullMarked
package dev.signalbox.server.store.history;

import org.jspecify.annotations.NullMarked;
