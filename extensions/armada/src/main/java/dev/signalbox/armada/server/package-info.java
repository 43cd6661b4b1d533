/** Connects Armada's Job Service to this server and its cluster. Must not know runs. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.armada.server;
