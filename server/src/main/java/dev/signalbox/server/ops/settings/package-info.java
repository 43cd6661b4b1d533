/**
 * Exports, plans and applies the cluster file. It validates each entry with the service that owns
 * it, and must not have rules of its own for them.
 */
@NullMarked
package dev.signalbox.server.ops.settings;

import org.jspecify.annotations.NullMarked;
