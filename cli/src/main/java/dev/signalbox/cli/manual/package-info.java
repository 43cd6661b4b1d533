/**
 * Generates man pages, and completion scripts for zsh and fish, from a command tree. It knows no
 * particular command.
 */
@NullMarked
package dev.signalbox.cli.manual;

import org.jspecify.annotations.NullMarked;
