/**
 * Runs commands and scripts in Docker containers. The daemon keeps their output and exit status
 * across restarts of servers, workers and supervisors, so containers are recovered by name. Owns
 * the Docker API client; must know only the names of runs and jobs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.docker;
