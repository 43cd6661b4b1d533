/**
 * Authentication, single sign-on, key rotation, the audit log and rate limits. Must not know the
 * transports.
 */
@NullMarked
package dev.signalbox.server.security;

import org.jspecify.annotations.NullMarked;
