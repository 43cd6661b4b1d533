/**
 * Commands that submit, follow, inspect and control runs. Must not depend on sockets or on how a
 * server is started.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.run;
