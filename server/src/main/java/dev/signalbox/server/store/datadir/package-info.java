/**
 * The format of the data directory, and how a server enters its cluster before it opens the log.
 * Must not know the API.
 */
@NullMarked
package dev.signalbox.server.store.datadir;

import org.jspecify.annotations.NullMarked;
