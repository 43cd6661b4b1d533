/** Reads the tasks of a job file: defaults, hooks, loops, and the rules between tasks. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.tasks;
