/**
 * Rate limits per caller and per client address: this server's token buckets, and the API that
 * changes the replicated rates. Must not know the transports.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.security.ratelimit;
