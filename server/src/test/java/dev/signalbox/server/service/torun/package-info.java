@org.jspecify.annotations.NullMarked
package dev.signalbox.server.service.torun;
