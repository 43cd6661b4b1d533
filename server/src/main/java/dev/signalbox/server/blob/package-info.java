/**
 * Blobs on this server's disk, and their messages. Owns where they are stored and when they expire.
 * Must not know other servers, or what refers to a blob.
 */
@NullMarked
package dev.signalbox.server.blob;

import org.jspecify.annotations.NullMarked;
