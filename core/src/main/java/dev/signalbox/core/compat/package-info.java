/**
 * The rules and texts of older feature levels, and the table that chooses among them. Each class
 * extends the next newer rules, and overrides what its level did differently. Within {@code core},
 * only {@code state} may use this package.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.compat;
