/** Submitting, listing, comparing and cancelling runs. Must not know their output. */
@NullMarked
package dev.signalbox.server.service.run;

import org.jspecify.annotations.NullMarked;
