/**
 * Parses YAML and JSON into a tree with line and column positions, and collects problems. Must not
 * know jobs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.yaml;
