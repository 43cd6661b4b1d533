/**
 * Reads tables from files as people save them. Loads, previews and TO RUN share it. It knows no
 * database, and does not know where a file comes from.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.tabular;
