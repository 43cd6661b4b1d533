/**
 * Registered jobs: reading documents, plans, versions and backfills. Must not know the services for
 * runs.
 */
@NullMarked
package dev.signalbox.server.service.job;

import org.jspecify.annotations.NullMarked;
