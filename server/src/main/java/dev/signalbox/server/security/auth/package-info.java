/**
 * Authentication: checks tokens and certificates, serves the Auth API, admits nodes, and keeps this
 * server's TLS in step with the replicated state. Must not know the transports.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.security.auth;
