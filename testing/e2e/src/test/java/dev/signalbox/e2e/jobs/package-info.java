/** Jobs, runs and the command line. */
@NullMarked
package dev.signalbox.e2e.jobs;

import org.jspecify.annotations.NullMarked;
