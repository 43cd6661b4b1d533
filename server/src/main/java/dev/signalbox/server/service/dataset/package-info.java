/**
 * The API for datasets and their lineage. The state machine decides which runs an update starts.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.server.service.dataset;
