/**
 * The CLI's entry point, and what all commands share: context, exit codes and errors. The module is
 * a thin client of the gRPC API and must not depend on the server's classes.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli;
