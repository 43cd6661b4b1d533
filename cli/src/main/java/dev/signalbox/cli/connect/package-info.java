/**
 * Connections to servers: channels, retries, and conversion of gRPC failures to user-facing errors.
 * Must not depend on commands.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.connect;
