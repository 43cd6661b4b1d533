/** Tests linearizability and other invariants under random faults. */
@NullMarked
package dev.signalbox.e2e.chaos;

import org.jspecify.annotations.NullMarked;
