/** The sources of the metrics that docs/reference/metrics.md lists. Must not know HTTP. */
@NullMarked
package dev.signalbox.server.ops.metrics;

import org.jspecify.annotations.NullMarked;
