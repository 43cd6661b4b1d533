@org.jspecify.annotations.NullMarked
package dev.signalbox.server.security.rotation;
