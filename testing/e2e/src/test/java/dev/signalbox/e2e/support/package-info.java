/** Processes, machines and clients that the tests of several features use. */
@NullMarked
package dev.signalbox.e2e.support;

import org.jspecify.annotations.NullMarked;
