/**
 * Connects the Kubernetes and Argo engine to a worker, its server and {@code signalbox doctor}.
 * Must not know other engines.
 */
@NullMarked
package dev.signalbox.kubernetes;

import org.jspecify.annotations.NullMarked;
