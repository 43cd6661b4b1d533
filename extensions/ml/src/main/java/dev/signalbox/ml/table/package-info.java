/** Writes result tables atomically on each supported database. Must not know how models work. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.table;
