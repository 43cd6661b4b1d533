/** The command that opens the web UI in a browser. */
@NullMarked
package dev.signalbox.cli.command.ui;

import org.jspecify.annotations.NullMarked;
