/**
 * What workers that are processes of their own and the servers of their cluster say to each other:
 * both ends of a session. Knows how to carry orders, reports and output; must not know what an
 * attempt is, nor how it runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.worker.session;
