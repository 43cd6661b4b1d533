/** Stores a model's named parts in a table of the data source. Must not interpret the parts. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.store;
