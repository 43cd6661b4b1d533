/**
 * Reads crontabs, Optimus projects and Airflow DAGs from disk, and writes their job files. Must not
 * know the server.
 */
@NullMarked
package dev.signalbox.importers;

import org.jspecify.annotations.NullMarked;
