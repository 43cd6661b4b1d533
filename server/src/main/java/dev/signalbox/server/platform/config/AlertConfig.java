package dev.signalbox.server.platform.config;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobAlerts;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The configuration of an alert channel: see docs/guides/alerts.md.
 *
 * @param url the receiver's URL, or a reference to it: {@code env:NAME} or {@code file:/PATH}
 * @param secret a reference to the key that signs messages; empty for none
 */
public record AlertConfig(
    AlertChannel channel, Kind kind, String url, String secret, MailConfig mail) {
  public enum Kind {
    WEBHOOK,
    SLACK,
    TEAMS,
    DISCORD,
    EMAIL;

    private static Kind at(String url) {
      return url.startsWith("smtp") ? EMAIL : WEBHOOK;
    }
  }

  static SortedMap<String, AlertConfig> from(Settings settings) {
    SortedMap<String, AlertConfig> channels = new TreeMap<>();
    Function<String, Duration> every =
        ServerConfig.duration(Duration.ofSeconds(1), Duration.ofDays(1));
    for (String name : settings.names("alerts.", ".url", Bounds::isName)) {
      String key = "alerts." + name + ".";
      if (channels.size() == JobAlerts.CHANNELS_MAX) {
        settings.reject(key + "url", "exceeds the limit of " + channels.size() + " alert channels");
        break;
      }
      List<AlertEvent> on = settings.namedMany(key + "on", AlertConfig::event);
      AlertChannel channel =
          new AlertChannel(
              name,
              on.isEmpty() ? AlertEvent.USUAL : on,
              settings.namedMany(key + "for", AlertConfig::namespace),
              settings.named(key + "every-run", ServerConfig::yesOrNo, false),
              settings.named(key + "every", every, Duration.ofMinutes(1)).toMillis());
      channels.put(name, of(channel, settings, key));
    }
    return Collections.unmodifiableSortedMap(channels);
  }

  private static AlertConfig of(AlertChannel channel, Settings settings, String key) {
    String url = settings.unshown(key + "url", AlertConfig::url, "");
    Kind kind = settings.named(key + "kind", AlertConfig::kind, Kind.at(url));
    if (kind == Kind.EMAIL ? url.startsWith("http") : url.startsWith("smtp")) {
      settings.reject(key + "kind", "does not match the url: only the kind email uses smtp://");
    }
    if (kind == Kind.EMAIL) {
      return new AlertConfig(channel, kind, url, "", MailConfig.from(settings, key));
    }
    String secret = settings.unshown(key + "secret", DataSourceConfig::passwordReference, "");
    return new AlertConfig(channel, kind, url, secret, MailConfig.NONE);
  }

  private static AlertEvent event(String text) {
    return AlertEvent.of(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "is not one of " + String.join(", ", AlertEvent.words())));
  }

  private static String namespace(String text) {
    if (!Bounds.isName(text)) {
      throw new IllegalArgumentException("is neither \"all\" nor the name of a namespace");
    }
    return text;
  }

  private static Kind kind(String text) {
    try {
      return Kind.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("is not one of webhook, slack, teams, discord, email", e);
    }
  }

  private static String url(String text) {
    return text.startsWith("env:") || text.startsWith("file:")
        ? DataSourceConfig.passwordReference(text)
        : receiver(text, Kind.at(text)).toString();
  }

  /** Parses a receiver's URL, or throws {@link IllegalArgumentException}. */
  public static URI receiver(String text, Kind kind) {
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      // Omits the cause, whose message quotes the URL, which may contain a secret.
      throw new IllegalArgumentException(
          "is not a valid URL: " + e.getReason() + " at character " + (e.getIndex() + 1), null);
    }
    String scheme = kind == Kind.EMAIL ? "smtp" : "http";
    if (url.getHost() == null || !String.valueOf(url.getScheme()).matches(scheme + "s?")) {
      throw new IllegalArgumentException(
          "must begin with %1$s:// or %1$ss:// and a host".formatted(scheme));
    }
    if (kind == Kind.EMAIL && url.getUserInfo() != null) {
      throw new IllegalArgumentException(
          "contains credentials; set \"user\" and \"password\" instead");
    }
    return url;
  }
}
