package dev.signalbox.server.platform.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster, namespace and templates for pods.
 *
 * @param kubeconfig empty for {@code kubectl}'s default, or the in-cluster service account
 * @param template a pod manifest that all pods are based on, if any
 * @param named the templates that a task can choose instead
 */
public record KubernetesConfig(
    Optional<Path> kubeconfig, String namespace, Optional<Path> template, Map<String, Path> named) {
  public KubernetesConfig(Optional<Path> kubeconfig, String namespace, Optional<Path> template) {
    this(kubeconfig, namespace, template, Map.of());
  }
}
