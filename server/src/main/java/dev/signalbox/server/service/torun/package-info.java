/**
 * Turns SQL tasks with TO RUN into chains of SQL and container tasks when a job is accepted. Starts
 * nothing, and must not know the API.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.service.torun;
