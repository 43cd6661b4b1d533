/** {@code signalbox import}: writes job files for Airflow DAGs, Optimus projects and crontabs. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.importer;
