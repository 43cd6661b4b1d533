/** Tasks with {@code into}, which copy a query result or a file to a table or a file. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.copy.task;
