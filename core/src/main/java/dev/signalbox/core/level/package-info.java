/**
 * Feature levels: which commands, stored fields and decisions each release has. Depends on no other
 * package.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.level;
