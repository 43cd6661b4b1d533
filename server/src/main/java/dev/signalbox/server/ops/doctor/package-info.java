/**
 * The checks of {@code signalbox doctor} on a server's machine, with or without a running server.
 * Each class collects facts, and judges them in pure functions. Nothing here changes the state or
 * leaves a file. It must not know a transport.
 */
@NullMarked
package dev.signalbox.server.ops.doctor;

import org.jspecify.annotations.NullMarked;
