/**
 * What the state machine shares with its features: commands, events, decisions, effects and the
 * {@code Step} through which a feature changes the state. Must not know any feature.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.machine;
