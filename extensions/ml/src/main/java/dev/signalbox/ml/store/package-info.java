/** Stores models in tables of the data source. Must not train or predict. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.store;
