/** The data and servers of earlier releases. */
@NullMarked
package dev.signalbox.e2e.upgrade;

import org.jspecify.annotations.NullMarked;
