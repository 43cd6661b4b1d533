/** The error codes, and the exceptions that carry one. Must not know any other package. */
@NullMarked
package dev.signalbox.core.error;

import org.jspecify.annotations.NullMarked;
