/**
 * Coverage-guided fuzzing of our own parsers with Jazzer: the targets, their seed inputs, and the
 * test that runs them. It uses only the public API of the modules. See docs/development/fuzzing.md.
 */
@NullMarked
package dev.signalbox.fuzz;

import org.jspecify.annotations.NullMarked;
