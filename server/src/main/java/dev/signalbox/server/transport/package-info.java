/** Serves the API over gRPC and HTTP. Must not know the Raft log or the cluster. */
@NullMarked
package dev.signalbox.server.transport;

import org.jspecify.annotations.NullMarked;
