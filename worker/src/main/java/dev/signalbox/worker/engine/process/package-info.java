/**
 * Runs commands and scripts as local processes through the supervisor. Owns the supervisor's
 * client, and each attempt's environment, script file and working directory. Must know only the
 * names of runs and jobs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.process;
