/**
 * Finished runs, outputs and blobs: their files, their copies on other servers, and retention. Must
 * not know the public API's handlers.
 */
@NullMarked
package dev.signalbox.server.store;

import org.jspecify.annotations.NullMarked;
