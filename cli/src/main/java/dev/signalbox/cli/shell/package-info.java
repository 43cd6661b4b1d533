/**
 * The SQL prompt, with editing and completion. It does not know where statements run, and is the
 * only package that uses JLine.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.shell;
