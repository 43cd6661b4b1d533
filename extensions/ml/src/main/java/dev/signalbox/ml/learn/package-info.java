/** What all kinds of models share: feature matrices, tasks and metrics. Must not know databases. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.learn;
