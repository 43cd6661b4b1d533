/**
 * Reads tables from user-supplied files, for load tasks, previews and TO RUN. Must not know any
 * database, or where a file comes from.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.tabular;
