/**
 * Splits a SQL program into statements by each dialect's quoting and comment rules. Works on text
 * only: it uses no database, connection or parser, and does not interpret statements.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.split;
