/** What a SQL child is told, and what it answers. Owns these messages; knows no database. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.rows.sql;
