/** Builds, packages and first starts. */
@NullMarked
package dev.signalbox.e2e.install;

import org.jspecify.annotations.NullMarked;
