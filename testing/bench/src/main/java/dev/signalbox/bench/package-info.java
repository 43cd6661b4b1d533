/**
 * Benchmarks the built program against baselines measured in the same run: the disk's fsync rate,
 * an empty gRPC method, and a loop that spawns processes. Uses the command line and the API, and
 * accesses the run history only to fill it.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.bench;
