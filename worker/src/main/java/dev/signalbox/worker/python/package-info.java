/**
 * Turns Python and dbt tasks into scripts, which any engine can run. The Python code is in the
 * resources, in {@code signalbox_runner}.
 */
@NullMarked
package dev.signalbox.worker.python;

import org.jspecify.annotations.NullMarked;
