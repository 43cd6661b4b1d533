/**
 * Serves the API over HTTP, as JSON REST and server-sent events. Owns paths, bodies, the OpenAPI
 * document and cross-site protection. The services implement the calls.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.transport.http;
