/**
 * The deterministic core: the model of jobs and runs, the state machine, task graphs, queues and
 * tokens. Must not use clocks, threads, files, the network or randomness: time and jitter arrive in
 * commands. Depends only on the JDK.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core;
