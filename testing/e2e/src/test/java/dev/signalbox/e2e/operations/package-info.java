/** Restarts, backups, monitoring and retention. */
@NullMarked
package dev.signalbox.e2e.operations;

import org.jspecify.annotations.NullMarked;
