/**
 * Finds the files of this machine that a job's text names. Owns the guesses, and the warnings for
 * files that will be missing where the job runs. Must not know servers.
 */
@NullMarked
package dev.signalbox.cli.paths;

import org.jspecify.annotations.NullMarked;
