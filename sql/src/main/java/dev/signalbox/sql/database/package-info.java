/**
 * Opens, cancels and reads each kind of database, and converts its values and errors. Must not know
 * the program that a statement belongs to.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.database;
