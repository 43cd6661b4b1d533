/**
 * Renders Jinja templates in a child process with limits on time and memory. The only package that
 * uses Jinjava.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.jobfile.template;
