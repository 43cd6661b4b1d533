/** Converts a crontab to job files. Reads no file. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.importers.crontab;
