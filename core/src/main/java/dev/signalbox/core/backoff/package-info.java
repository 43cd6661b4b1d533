/** Delays between retries of internal calls. Must not know any other package. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.backoff;
