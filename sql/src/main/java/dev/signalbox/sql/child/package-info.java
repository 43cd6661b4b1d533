/**
 * The process that runs SQL programs, each on one connection, and writes their results to stdout as
 * binary records (frames). Must not depend on its parent process, the reader of its output, or any
 * service. Its only inputs are its request ({@code SqlOrder}) and system properties.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.sql.child;
