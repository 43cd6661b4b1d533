/**
 * Request ids, which make submissions and dataset updates idempotent. Must not know what they
 * start.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.request;
