/**
 * Commands for job files and registered jobs: validate, import, apply, backfill and events. Must
 * not depend on sockets or on how a server is started.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.job;
