/**
 * The interface for types of tasks, and the process that runs them. Must not know job files,
 * workers or any one type.
 */
@NullMarked
package dev.signalbox.spi.task;

import org.jspecify.annotations.NullMarked;
