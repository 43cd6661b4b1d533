/**
 * An attempt's output as a file of frames: records that hold log bytes or typed rows. Owns their
 * binary encoding and the JSON form of values. Must not know where they are stored or read.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.rows.output;
