/** The interface of extensions that serve API calls. Must not know any of them. */
@NullMarked
package dev.signalbox.server.extension;

import org.jspecify.annotations.NullMarked;
