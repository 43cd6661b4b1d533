/**
 * Run tokens: opaque, signed strings that identify a run and how far a client has fetched its
 * output. Owns their encoding and signature, and the encryption of short secrets. Must not know
 * where the key comes from or what is fetched.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.token;
