/** Tasks on Docker, Kubernetes and Argo. */
@NullMarked
package dev.signalbox.e2e.containers;

import org.jspecify.annotations.NullMarked;
