/** Builds column batches in Arrow's memory layout from values. It knows no database and no API. */
@NullMarked
package dev.signalbox.rows.column;

import org.jspecify.annotations.NullMarked;
