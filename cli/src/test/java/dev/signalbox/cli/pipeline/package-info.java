/** Tests of the job test runner. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.pipeline;
