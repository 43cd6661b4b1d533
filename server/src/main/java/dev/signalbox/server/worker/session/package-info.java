/**
 * Both sides of the session between a separate worker process and a server. Carries instructions,
 * reports and output. Must not know what an attempt is or how it runs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.worker.session;
