/**
 * The Python code that runs tasks and compiles jobs, as one script. It starts no process, and does
 * not know whether a worker or the command line runs the script.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.python;
