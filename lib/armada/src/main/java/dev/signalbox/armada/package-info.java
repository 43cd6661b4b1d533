/**
 * The states of Armada's jobs, kept near those who ask: a subscription for each job set, the jobs
 * in memory and in SQLite, and the services that answer from there. It must not know runs, the log
 * or who else is served; only the wiring of the server knows it.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.armada;
