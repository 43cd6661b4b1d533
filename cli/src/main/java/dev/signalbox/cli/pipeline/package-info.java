/**
 * Runs users' job tests on the cluster's state machine in simulated time. Owns the fake workers and
 * clocks. Must not depend on servers, terminals or files.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.pipeline;
