/**
 * The memory that the replicated state takes, by namespace and kind, and the one rule that limits
 * it. Features charge what they store, and ask before they add to it. It knows none of them.
 */
@NullMarked
package dev.signalbox.core.budget;

import org.jspecify.annotations.NullMarked;
