/**
 * The backup plan, its progress, and which directories in object storage belong to this cluster.
 * Must not know how a backup is made.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.backup;
