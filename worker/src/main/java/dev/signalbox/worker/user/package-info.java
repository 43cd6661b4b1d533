/**
 * Acting as the OS user of a namespace. The worker never opens a path that such a user controls: a
 * child process does it with that user's permissions, so links gain nothing. Knows no engine.
 */
@NullMarked
package dev.signalbox.worker.user;

import org.jspecify.annotations.NullMarked;
