/**
 * Runs attempts as steps of one Argo workflow per run, and reacts to changes made with Argo's
 * tools. Its pods are read like any others. It queries runs through {@link
 * dev.signalbox.kubernetes.argo.Runs}, and must not know their rules.
 */
@NullMarked
package dev.signalbox.kubernetes.argo;

import org.jspecify.annotations.NullMarked;
