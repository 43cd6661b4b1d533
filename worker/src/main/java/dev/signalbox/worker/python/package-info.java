/**
 * Turns Python and dbt tasks into scripts, which any engine can run. The Python code is in {@code
 * lib/python}.
 */
@NullMarked
package dev.signalbox.worker.python;

import org.jspecify.annotations.NullMarked;
