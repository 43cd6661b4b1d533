/**
 * The keys of a job file, each declared once in the table of its map. Parsing, writing, the JSON
 * Schema and the reference page derive from the tables. Must not know how tasks form a graph.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.keys;
