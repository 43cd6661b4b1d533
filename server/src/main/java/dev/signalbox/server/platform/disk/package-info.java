/** File operations that the server's stores share. Must not know what the files contain. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.platform.disk;
