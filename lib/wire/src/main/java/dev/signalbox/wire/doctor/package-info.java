/**
 * The checks of {@code signalbox doctor} that the server and the CLI share: clocks, failed
 * connections and cluster status. Must not know server internals.
 */
@NullMarked
package dev.signalbox.wire.doctor;

import org.jspecify.annotations.NullMarked;
