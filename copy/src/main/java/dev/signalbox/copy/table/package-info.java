/**
 * Writes rows to a table in one transaction, through the bulk path of each database. It does not
 * know where the rows come from.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.table;
