/**
 * The output of an attempt as a file of frames: log bytes and typed rows only. Owns the binary
 * encoding of frames and the JSON form of values. Must not know where frames are stored or who
 * reads them.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.rows.output;
