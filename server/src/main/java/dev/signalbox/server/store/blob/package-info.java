/**
 * Blobs on this server's disk, their copies on other servers, and their expiry. Must not know the
 * public API's handlers.
 */
@NullMarked
package dev.signalbox.server.store.blob;

import org.jspecify.annotations.NullMarked;
