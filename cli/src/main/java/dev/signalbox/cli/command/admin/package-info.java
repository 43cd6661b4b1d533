/**
 * Commands for operators: cluster, workers, backups, queues, namespaces, secrets and alerts. Must
 * not depend on sockets or on how a server is started.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.cli.command.admin;
