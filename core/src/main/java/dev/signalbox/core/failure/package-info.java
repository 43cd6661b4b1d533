/** The unresolved failures of registered jobs. It decides their alerts, and knows no datasets. */
@NullMarked
package dev.signalbox.core.failure;

import org.jspecify.annotations.NullMarked;
