/** A trained model and its encoding as plain data. Must not know where models are stored. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.model;
