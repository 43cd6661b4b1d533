/** Delays between retries of the program's own calls. Must not know any other package. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.backoff;
