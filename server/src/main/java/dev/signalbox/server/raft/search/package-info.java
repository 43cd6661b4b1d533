/**
 * Filters, lists and counts runs, live and finished together. It defines what a filter means and
 * what an index must answer. It must not know the API, the log, or how the history stores runs.
 */
@NullMarked
package dev.signalbox.server.raft.search;

import org.jspecify.annotations.NullMarked;
