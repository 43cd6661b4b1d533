/**
 * Reading a run's events, logs and rows, and waiting for more. Must not know which server has an
 * output.
 */
@NullMarked
package dev.signalbox.server.service.output;

import org.jspecify.annotations.NullMarked;
