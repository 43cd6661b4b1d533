/**
 * References such as {@code ${params.NAME}}, and conditions. {@code Resolver} evaluates all of
 * them, also while the log is applied, so their grammar is part of the log format. Must not know
 * runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.expression;
