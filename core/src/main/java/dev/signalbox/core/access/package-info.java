/**
 * The secrets and variables that a namespace's tasks may read in addition to their parameters.
 * Secrets are held only in encrypted form. Must not know encryption keys, or how a value reaches a
 * process.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.access;
