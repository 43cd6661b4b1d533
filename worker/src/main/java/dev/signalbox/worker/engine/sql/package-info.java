/**
 * Runs SQL programs in separate, memory-limited SQL processes. Owns how a program is passed to such
 * a process; must not know SQL, databases or the process's internals.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.sql;
