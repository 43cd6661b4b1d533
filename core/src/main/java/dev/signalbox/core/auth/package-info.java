/**
 * Authentication and authorization: roles, API tokens, the identities of servers and workers, and
 * the other security settings. Must not know keys, certificate formats or protocols.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.auth;
