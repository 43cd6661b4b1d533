/**
 * Text handling for the whole program: the syntax of durations, times, sizes and names, quoting,
 * diffs and spelling suggestions. Must not know jobs or runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.text;
