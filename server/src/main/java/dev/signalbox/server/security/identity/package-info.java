/**
 * Issues identity tokens for attempts, and reads secrets from external stores with them. It must
 * not store or log a token or a value. Its libraries are loaded only when a task needs them.
 */
@NullMarked
package dev.signalbox.server.security.identity;

import org.jspecify.annotations.NullMarked;
