/** Trains and applies XGBoost models. The only package that calls XGBoost. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.tree;
