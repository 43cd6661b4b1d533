/**
 * The sql command and its interactive session. Must not depend on sockets or on how a server is
 * started.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.sql;
