/**
 * Serves SQLFlow clients: a program becomes a run with one SQL task, and its output is converted to
 * the order and types that they support. Owns the timing and size of fetch responses. Runs, tokens
 * and API errors belong to the service layer, and sockets to gRPC.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sqlflow;
