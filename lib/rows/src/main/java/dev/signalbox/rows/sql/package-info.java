/**
 * The messages to and from a SQL process, and their encoding. Must not know any database or driver.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.rows.sql;
