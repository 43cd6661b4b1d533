/**
 * Passes failures of background work to the thread's uncaught-exception handler, where futures
 * would hide them. The program decides what the handler does. Must not know any other package.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.background;
