/**
 * Code shared by the container engines, such as recovery data for the containers that they create.
 * Must not know any specific daemon or cluster.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.worker.engine.container;
