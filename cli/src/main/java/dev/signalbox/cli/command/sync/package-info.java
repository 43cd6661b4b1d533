/** Deployment from git: sets up a sync, and runs the task that packs the jobs of a commit. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.sync;
