/**
 * Rotation of the key that encrypts secrets: each server's copy of the keys, and the re-encryption
 * of stored secrets. Must not know jobs, runs or how secrets are used.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.security.rotation;
