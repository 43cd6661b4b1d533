/**
 * Runs the compiled JUnit tests of all modules for {@code ./dev test}. Surefire tests a module only
 * after its dependencies, so it cannot overlap the end-to-end tests, which mostly wait, with the
 * CPU-bound ones. This package knows nothing of the product's classes.
 */
@NullMarked
package dev.signalbox.testrunner;

import org.jspecify.annotations.NullMarked;
