/** SQL programs and their results. */
@NullMarked
package dev.signalbox.e2e.sql;

import org.jspecify.annotations.NullMarked;
