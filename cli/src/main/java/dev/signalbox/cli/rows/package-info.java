/**
 * Machine-readable formats for result rows: CSV, JSON, JSON Lines and Arrow. Must not depend on the
 * source of the rows.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.rows;
