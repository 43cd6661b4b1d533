/**
 * The cluster's objects in its bucket: their keys, and how they are found and read. Must not know
 * the format of an output, or when files are uploaded.
 */
@NullMarked
package dev.signalbox.server.store.archive;

import org.jspecify.annotations.NullMarked;
