/**
 * Decides what an identity token says about an attempt. It knows no keys, and nothing of how tokens
 * are signed or delivered.
 */
@NullMarked
package dev.signalbox.core.identity;

import org.jspecify.annotations.NullMarked;
