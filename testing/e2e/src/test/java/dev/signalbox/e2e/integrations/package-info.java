/** The Python client, Airflow, Armada and SQLFlow. */
@NullMarked
package dev.signalbox.e2e.integrations;

import org.jspecify.annotations.NullMarked;
