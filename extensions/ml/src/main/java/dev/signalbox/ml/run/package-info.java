/** Exchanges rows with the container of TO RUN as CSV files. Must not know how it is started. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.run;
