/**
 * Builds a worker and its engines, inside a server or as a process of its own. Must not know the
 * transports.
 */
@NullMarked
package dev.signalbox.server.worker;

import org.jspecify.annotations.NullMarked;
