/** Serves the operation table over gRPC and HTTP. Must not know the log or the cluster. */
@NullMarked
package dev.signalbox.server.transport;

import org.jspecify.annotations.NullMarked;
