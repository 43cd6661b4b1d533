/** Reads the result of a query in columnar batches. Must not know features or models. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.read;
