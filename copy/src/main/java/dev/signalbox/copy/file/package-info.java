/**
 * Reads and writes tables in files. Loads, previews and TO RUN share these readers. It does not
 * know where the rows go.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.file;
