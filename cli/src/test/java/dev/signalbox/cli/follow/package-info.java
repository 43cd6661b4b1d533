/** Tests of following a run and displaying its output. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.follow;
