/**
 * gRPC over a socket of the JDK, for blocking stubs: the library's own transport would take a third
 * of a command's time to set up (docs/adr/0016). Knows nothing of Signalbox.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.http2;
