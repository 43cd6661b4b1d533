/** Runs TO TRAIN: reads the rows, trains an estimator and stores the model. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.train;
