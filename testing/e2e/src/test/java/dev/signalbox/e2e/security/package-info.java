/** Authentication, roles, policies and secrets. */
@NullMarked
package dev.signalbox.e2e.security;

import org.jspecify.annotations.NullMarked;
