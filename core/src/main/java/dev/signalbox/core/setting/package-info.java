/**
 * Cluster settings that are replaced as whole records, by compare-and-set. Must not know the kinds
 * of settings, which other packages declare.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.setting;
