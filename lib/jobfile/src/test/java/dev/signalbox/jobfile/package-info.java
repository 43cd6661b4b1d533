/** Tests. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile;
