@org.jspecify.annotations.NullMarked
package dev.signalbox.armada;
