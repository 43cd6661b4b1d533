package dev.signalbox.server.platform.config;

import java.util.Optional;

/** The default image for Argo tasks, and the URL of Argo's UI without a trailing slash. */
public record ArgoConfig(String image, Optional<String> url) {}
