/** The test command, which runs job tests. Must not know the other commands. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.testing;
