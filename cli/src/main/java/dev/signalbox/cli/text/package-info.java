/** Pure functions that parse and format text: tables, durations, sizes and spelling suggestions. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.text;
