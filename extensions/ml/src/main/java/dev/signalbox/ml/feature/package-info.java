/** Maps columns to features, and labels to numbers and back. Must not know estimators. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.feature;
