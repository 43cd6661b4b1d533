/** Tasks with {@code into}: their source, their target, and Parquet and CSV files. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.ml.copy;
