/**
 * A cache of Armada's job states: a subscription for each job set, the jobs in memory and in
 * SQLite, and the services that read them. Must not know runs, the log or other services.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.armada;
