/**
 * The registry behind /metrics. Only a scrape loads the Prometheus client. Must not know what is
 * measured.
 */
@NullMarked
package dev.signalbox.server.platform.metrics;

import org.jspecify.annotations.NullMarked;
