/**
 * Runs commands and scripts in Kubernetes pods. Kubernetes keeps their exit status and, for a
 * while, their logs. A pod is named after its attempt, so it cannot be created twice. Owns all use
 * of the Kubernetes API; must know only the names of runs and jobs.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.kubernetes.pod;
