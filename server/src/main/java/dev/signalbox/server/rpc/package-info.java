/**
 * The operation table and the dispatcher that every call passes, with its limits and errors. An RPC
 * declares its route, permission and resource in its .proto file, and a higher layer registers its
 * handler here. Must not know the handlers or the transports.
 */
@NullMarked
package dev.signalbox.server.rpc;

import org.jspecify.annotations.NullMarked;
