/** The web UI in a real browser. */
@NullMarked
package dev.signalbox.e2e.ui;

import org.jspecify.annotations.NullMarked;
