/**
 * {@code signalbox doctor}: the checks that a client makes, and the report. It starts no server.
 */
@NullMarked
package dev.signalbox.cli.command.doctor;

import org.jspecify.annotations.NullMarked;
