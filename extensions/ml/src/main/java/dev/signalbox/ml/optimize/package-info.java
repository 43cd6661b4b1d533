/** TO MAXIMIZE and TO MINIMIZE: linear and integer programs on OR-Tools. Must not know models. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.optimize;
