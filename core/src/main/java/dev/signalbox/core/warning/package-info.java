/** The warnings in a run's result, and their codes. Must not know runs or jobs. */
@NullMarked
package dev.signalbox.core.warning;

import org.jspecify.annotations.NullMarked;
