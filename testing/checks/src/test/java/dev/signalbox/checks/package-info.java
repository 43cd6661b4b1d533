/**
 * Repository-wide rules that the compiler cannot check: module dependencies, determinism of core,
 * sizes, names, and error codes in docs/reference/errors.md. Each rule has a canary, a deliberate
 * violation that it must detect. Tests of one module's behaviour belong in that module.
 */
@NullMarked
package dev.signalbox.checks;

import org.jspecify.annotations.NullMarked;
