/**
 * Alerts about jobs, and the messages pending for each channel. Owns the rules for when an event
 * raises an alert, and how many alerts go into one message. Must not know how a message is sent or
 * how a run changes state.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.alert;
