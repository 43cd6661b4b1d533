/**
 * Finds or starts a data directory's local server. Uses only its launcher and address file, never
 * its classes.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.local;
