/**
 * Generated SQL on a connection: names, the catalog, and the atomic replacement of a table. It
 * knows nothing of values or files.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.db;
