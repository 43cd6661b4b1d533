/** Runs extended statements in the SQL process. Must not know servers or workers. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml;
