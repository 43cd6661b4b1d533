package dev.signalbox.server.platform.config;

import java.util.Locale;

/** The value of {@code log.format}. */
public enum LogFormat {
  TEXT,
  JSON;

  static LogFormat parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "text" -> TEXT;
      case "json" -> JSON;
      default -> throw new IllegalArgumentException("is neither text nor json");
    };
  }
}
