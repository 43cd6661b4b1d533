/** {@code ./dev soak}: finds lost work, doubled work and leaks in a long-running cluster. */
@NullMarked
package dev.signalbox.e2e.soak;

import org.jspecify.annotations.NullMarked;
