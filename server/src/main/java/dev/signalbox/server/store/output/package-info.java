/**
 * The output files of attempts: reading them, and copying them between servers. Must not know
 * cursors or tokens.
 */
@NullMarked
package dev.signalbox.server.store.output;

import org.jspecify.annotations.NullMarked;
