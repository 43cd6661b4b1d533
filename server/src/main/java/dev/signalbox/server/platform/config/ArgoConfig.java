package dev.signalbox.server.platform.config;

import java.util.Optional;

/**
 * The Argo settings.
 *
 * @param image the default image for tasks
 * @param url the URL of Argo's UI, without a trailing slash
 */
public record ArgoConfig(String image, Optional<String> url) {}
