/** The interface of extensions that serve API calls. Must not depend on any implementation. */
@NullMarked
package dev.signalbox.server.extension;

import org.jspecify.annotations.NullMarked;
