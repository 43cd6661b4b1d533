/** Tests of text formatting. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.text;
