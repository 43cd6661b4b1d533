/**
 * The table of conversions between types, and the column types of new tables. It writes nothing to
 * a database.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.type;
