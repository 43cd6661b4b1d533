/** Configures the program's own log. Must not know any other package of the server. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.platform.logging;
