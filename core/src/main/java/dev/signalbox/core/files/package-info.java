/**
 * What a worker must know about the rest of a run to move the files of one task. Must not know how
 * files are moved.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.files;
