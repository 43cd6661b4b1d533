/** End-to-end tests with several servers and workers. */
@NullMarked
package dev.signalbox.e2e.cluster;

import org.jspecify.annotations.NullMarked;
