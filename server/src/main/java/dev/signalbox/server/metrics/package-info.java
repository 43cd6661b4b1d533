/**
 * The metrics at /metrics, which docs/reference/metrics.md lists. Only a scrape loads the
 * Prometheus client. Must not know HTTP.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.metrics;
