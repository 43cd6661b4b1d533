/** Finds the installed extensions. Must not know any of them. */
@NullMarked
package dev.signalbox.spi;

import org.jspecify.annotations.NullMarked;
