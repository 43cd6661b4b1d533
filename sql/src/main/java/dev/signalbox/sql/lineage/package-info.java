/**
 * Finds the tables that statements read and write, and derives the dependencies between statements.
 * Must not use a database. Only this package depends on JSqlParser.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.lineage;
