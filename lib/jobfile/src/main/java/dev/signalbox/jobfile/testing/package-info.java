/** Reads job tests from *.test.yaml files. Does not run them. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.testing;
