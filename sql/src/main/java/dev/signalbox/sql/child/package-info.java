/**
 * The process that runs SQL programs, each on one connection, and writes their results as frames to
 * stdout. Must not know its parent, the reader of its frames, or any service. Its only inputs are
 * its {@code SqlOrder} and system properties.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.child;
