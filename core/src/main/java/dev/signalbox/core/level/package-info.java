/**
 * Feature levels: which commands, stored fields and decisions each release supports. Must not know
 * any other package.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.level;
