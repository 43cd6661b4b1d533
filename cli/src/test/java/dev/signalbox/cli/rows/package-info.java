/** Tests of the machine-readable result formats. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.rows;
