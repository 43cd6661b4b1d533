/**
 * Moves assets and artifacts around the attempts of another engine. Owns the attempts' workspaces
 * on this machine. Must not know how blobs reach a server.
 */
@NullMarked
package dev.signalbox.worker.engine.staging;

import org.jspecify.annotations.NullMarked;
