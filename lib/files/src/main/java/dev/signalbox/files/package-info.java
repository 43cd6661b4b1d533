/**
 * Assets and artifacts as tar archives: selecting, packing and unpacking files, and moving an
 * archive in chunks with its hash verified. Must not know runs, or how chunks reach a server.
 */
@NullMarked
package dev.signalbox.files;

import org.jspecify.annotations.NullMarked;
