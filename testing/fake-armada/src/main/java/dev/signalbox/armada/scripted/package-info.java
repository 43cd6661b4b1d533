/**
 * An Armada for tests and figures: its wire format and its habits, good and bad, without what it
 * runs on. It must not know the cache.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.armada.scripted;
