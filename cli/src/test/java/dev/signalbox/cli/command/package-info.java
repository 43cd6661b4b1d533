/** Tests of the CLI's commands. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command;
