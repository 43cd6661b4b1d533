/**
 * Serves the API, health and reflection over gRPC on one port. Owns the gRPC form of calls, streams
 * and errors, and the connection limits. The services implement the calls.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.transport.grpc;
