/**
 * Acts as the OS user of a namespace. To prevent symlink attacks, the worker never opens a path
 * that such a user controls: a child process does, with that user's permissions. Knows no engine.
 */
@NullMarked
package dev.signalbox.worker.user;

import org.jspecify.annotations.NullMarked;
