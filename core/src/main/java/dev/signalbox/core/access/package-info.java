/**
 * The secrets, variables and data sources of each namespace, and the commands that change them.
 * Secrets are held only in encrypted form. Must not know encryption keys, or how a value reaches a
 * process.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.access;
