/**
 * Background threads, shutdown order and JVM tuning. Must not know any other package of the server.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.platform.runtime;
