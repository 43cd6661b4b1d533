/**
 * Test-only classes in a core package, each of which deliberately breaks a rule of core.
 * ArchitectureTest checks that each violation is detected.
 */
@NullMarked
package dev.signalbox.core.canary;

import org.jspecify.annotations.NullMarked;
