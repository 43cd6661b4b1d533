/**
 * Monitoring and recovery for operators: metrics, alerts, the doctor and backups. Must not know the
 * transports.
 */
@NullMarked
package dev.signalbox.server.ops;

import org.jspecify.annotations.NullMarked;
