package dev.signalbox.server.platform.config;

/**
 * The OpenLineage settings: see docs/guides/openlineage.md.
 *
 * @param url the endpoint, an {@code env:} or {@code file:} reference to it, {@code none} or {@code
 *     off}
 * @param apiKey such a reference to a bearer token; may be empty
 */
public record OpenLineageConfig(String url, String apiKey, String namespace) {
  private static final String NONE = "none";
  private static final String OFF = "off";

  static OpenLineageConfig from(Settings settings) {
    return new OpenLineageConfig(
        settings.oneRedacted("openlineage.url", NONE, OpenLineageConfig::parseUrl),
        settings.oneRedacted(
            "openlineage.api-key",
            NONE,
            text -> text.equals(NONE) ? "" : DataSourceConfig.passwordReference(text)),
        settings.one("openlineage.namespace", "signalbox", OpenLineageConfig::parseNamespace));
  }

  public boolean hasEndpoint() {
    return !url.equals(NONE) && !isOff();
  }

  public boolean isOff() {
    return url.equals(OFF);
  }

  private static String parseUrl(String text) {
    if (text.equals(NONE) || text.equals(OFF)) {
      return text;
    }
    return (text.startsWith("env:") || text.startsWith("file:"))
        ? DataSourceConfig.passwordReference(text)
        : AlertConfig.receiver(text, AlertConfig.Kind.WEBHOOK).toString();
  }

  private static String parseNamespace(String text) {
    if (!text.matches("[!-~]{1,256}")) {
      throw new IllegalArgumentException("must have 1 to 256 ASCII characters, without spaces");
    }
    return text;
  }
}
