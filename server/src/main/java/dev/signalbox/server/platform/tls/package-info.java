/**
 * Certificates and keys: the CA, their files, and the TLS contexts of servers and clients. Must not
 * know the replicated state, or who is allowed to do what.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.platform.tls;
