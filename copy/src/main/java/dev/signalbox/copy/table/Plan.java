package dev.signalbox.copy.table;

import java.util.List;

/**
 * How the rows reach a table.
 *
 * @param statements create or change a table before the rows are written
 * @param needsAllRows whether the statements cannot be undone or lock out the source, so that the
 *     rows must have been read before
 * @param notes for the log, after the commit
 */
record Plan(Route route, List<String> statements, boolean needsAllRows, List<String> notes) {
  enum Route {
    /** Writes into the target table itself. */
    DIRECT,
    /** Writes into a staging table, which then takes the target's name. */
    SWAP,
    /**
     * Refills the target from a temporary table, so that PostgreSQL's readers wait only at the end.
     */
    REFILL,
    MERGE
  }
}
