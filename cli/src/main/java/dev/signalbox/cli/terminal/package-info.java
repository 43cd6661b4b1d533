/**
 * Terminal output: stdout and stderr, terminal detection, width, colours, and the live progress
 * display.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.terminal;
