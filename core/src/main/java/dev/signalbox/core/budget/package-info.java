/**
 * Tracks and limits the memory of the replicated state, by namespace and kind. Features charge what
 * they store, and check the budget before they add more. Must not know any feature.
 */
@NullMarked
package dev.signalbox.core.budget;

import org.jspecify.annotations.NullMarked;
