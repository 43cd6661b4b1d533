/**
 * Values with their types: parameters, task outputs, loop items and task state. {@code Values} owns
 * their stored form. Must not know jobs, references or runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.value;
