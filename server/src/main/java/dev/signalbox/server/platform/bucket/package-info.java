/**
 * The interface to an object store, which an extension implements. Must not know what is stored.
 */
@NullMarked
package dev.signalbox.server.platform.bucket;

import org.jspecify.annotations.NullMarked;
