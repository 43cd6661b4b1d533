/**
 * The backup plan, its progress, and the owners of the archive. Must not know how a backup is made.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.backup;
