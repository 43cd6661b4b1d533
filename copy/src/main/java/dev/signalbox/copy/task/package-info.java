/** Tasks with {@code into}: connects a query or a file to a table or an artifact. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.task;
