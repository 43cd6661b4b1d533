package dev.signalbox.server.platform.config;

import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.validation.DefaultEngines;
import dev.signalbox.core.validation.Engines;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The engines for tasks that name none, and the Argo settings if this server uses Argo. */
public record EnginesConfig(DefaultEngines defaults, Optional<ArgoConfig> argo) {
  private static final String NONE = "none";

  static EnginesConfig from(Settings settings, boolean hasKubernetes) {
    String image = settings.one("argo.image", NONE, text -> image(text, hasKubernetes));
    Optional<String> url = settings.one("argo.url", NONE, EnginesConfig::url);
    boolean hasArgo = !image.equals(NONE);
    String cluster = settings.one("runs-on", Engines.DOCKER, text -> engine(text, hasArgo));
    Map<String, String> queues = new TreeMap<>();
    for (String name : settings.names("queues.", ".runs-on", FullName::is)) {
      queues.put(
          name,
          settings.named("queues." + name + ".runs-on", text -> engine(text, hasArgo), cluster));
    }
    return new EnginesConfig(
        new DefaultEngines(cluster, queues),
        hasArgo ? Optional.of(new ArgoConfig(image, url)) : Optional.empty());
  }

  private static String engine(String text, boolean hasArgo) {
    if (!Engines.ALL.contains(text)) {
      throw new IllegalArgumentException("is not one of " + String.join(", ", Engines.ALL));
    }
    if (text.equals(Engines.ARGO) && !hasArgo) {
      throw new IllegalArgumentException("also requires argo.image; see docs/guides/argo.md");
    }
    return text;
  }

  private static String image(String text, boolean hasKubernetes) {
    if (!Container.isImage(text)) {
      throw new IllegalArgumentException("is not a valid image name");
    }
    if (!text.equals(NONE) && !hasKubernetes) {
      throw new IllegalArgumentException(
          "also requires kubernetes.namespace; see docs/guides/argo.md");
    }
    return text;
  }

  private static Optional<String> url(String text) {
    if (text.equals(NONE)) {
      return Optional.empty();
    }
    if (!text.matches("https?://[^\\s@]+")) {
      throw new IllegalArgumentException("is not an address such as https://argo.example");
    }
    return Optional.of(text.replaceFirst("/+$", ""));
  }
}
