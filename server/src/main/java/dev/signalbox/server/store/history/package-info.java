/**
 * Finished runs, in SQLite segments of which only the newest changes, and on the other servers. It
 * may lose what the log still has, but never what a snapshot relies on.
 */
@NullMarked
package dev.signalbox.server.store.history;

import org.jspecify.annotations.NullMarked;
