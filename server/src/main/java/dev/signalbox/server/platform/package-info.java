/**
 * Infrastructure for all server layers: data directory, configuration, logging, threads, TLS and
 * the metrics registry. Must not know any other layer.
 */
@NullMarked
package dev.signalbox.server.platform;

import org.jspecify.annotations.NullMarked;
