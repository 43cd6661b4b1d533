/**
 * Runs random graphs of producers and consumers, and compares each start of a consumer with a model
 * of the data. The model must not use the code of {@code core.dataset} that it checks.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sim.readiness;
