/**
 * The services for operators: the cluster, queues, pools, secrets, variables and alert channels.
 * Must not know the services for runs.
 */
@NullMarked
package dev.signalbox.server.service.admin;

import org.jspecify.annotations.NullMarked;
