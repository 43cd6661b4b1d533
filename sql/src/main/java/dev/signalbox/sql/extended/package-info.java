/**
 * The syntax of SQLFlow's extended statements, and their checks. Must not know databases or models.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.extended;
