/**
 * A few end-to-end scenarios. They are apart from e2e, so that the default suite need not build it.
 */
@NullMarked
package dev.signalbox.smoke;

import org.jspecify.annotations.NullMarked;
