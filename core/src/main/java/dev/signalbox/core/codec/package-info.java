/**
 * The binary encoding of numbers and strings in all stored data: log entries, snapshots, history
 * rows and task output. Must not know the model's types: each format's owner writes its own fields,
 * and adds new ones as {@code TaggedFields}.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.codec;
