/**
 * An engine with scripted outcomes, for tests, the simulator and users' job tests. Owns the script
 * language and fake processes whose time the caller advances; must not use clocks, threads or
 * randomness.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.fake;
