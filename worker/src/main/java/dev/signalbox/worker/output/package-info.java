/**
 * Writes task output to a file as length-prefixed records, with secrets masked. Used by the
 * supervisor and by container engines. Must not know how a task is started.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.output;
