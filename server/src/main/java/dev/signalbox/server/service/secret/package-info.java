/** Data sources, and the encryption of passwords and secrets. Must not open a database. */
@NullMarked
package dev.signalbox.server.service.secret;

import org.jspecify.annotations.NullMarked;
