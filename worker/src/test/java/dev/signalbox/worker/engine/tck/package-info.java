/** The contract tests that every engine must pass. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.tck;
