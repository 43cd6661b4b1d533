/** The unresolved failures of registered jobs. It knows neither datasets nor alerts. */
@NullMarked
package dev.signalbox.core.failure;

import org.jspecify.annotations.NullMarked;
