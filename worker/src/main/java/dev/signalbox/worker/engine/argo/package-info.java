/**
 * Attempts as steps of an Argo workflow, one for each run: what Argo is told, and what people do
 * with its own tools. Its pods are read as all others are. It asks a server about runs, through
 * {@link dev.signalbox.worker.engine.argo.Runs}, and knows none of their rules.
 */
@NullMarked
package dev.signalbox.worker.engine.argo;

import org.jspecify.annotations.NullMarked;
