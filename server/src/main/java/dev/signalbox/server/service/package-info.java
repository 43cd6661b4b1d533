/**
 * The handlers of the public API, which gRPC and REST share. They validate requests, check roles
 * and build responses. Must not know a transport, the log, or how runs are stored.
 */
@NullMarked
package dev.signalbox.server.service;

import org.jspecify.annotations.NullMarked;
