/**
 * Job files: reads a YAML or JSON document into a job, or into problems with their positions, and
 * writes a job back. Used by the CLI and by servers. Reads no file and calls no server.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile;
