/** The commands for logging in, and for managing tokens and the identities of nodes. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.auth;
