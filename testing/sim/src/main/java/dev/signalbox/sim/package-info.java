/**
 * The deterministic simulator: runs the server's real apply loop, worker and state machine on
 * seeded fakes (clock, log, disk, engine, clients), and checks invariants. Owns time, randomness
 * and faults. Must not use real time, threads or sockets; nothing depends on it.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim;
