/** The options and help of {@code signalbox import}. An extension converts the jobs. */
@NullMarked
package dev.signalbox.cli.command.importer;

import org.jspecify.annotations.NullMarked;
