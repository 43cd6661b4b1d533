/**
 * Builds column batches in Arrow's memory layout from values. Must not know any database or API.
 */
@NullMarked
package dev.signalbox.rows.column;

import org.jspecify.annotations.NullMarked;
