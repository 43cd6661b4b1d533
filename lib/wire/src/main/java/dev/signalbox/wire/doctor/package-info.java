/**
 * The judgments of {@code signalbox doctor} that the server and the CLI both make: of clocks,
 * failed connections and a cluster's description. It must not know how a server works inside.
 */
@NullMarked
package dev.signalbox.wire.doctor;

import org.jspecify.annotations.NullMarked;
