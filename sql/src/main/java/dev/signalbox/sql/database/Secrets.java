package dev.signalbox.sql.database;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Masks secrets in messages from any source. */
public final class Secrets {
  /** Shorter secrets are not masked: they occur within words, so masking would garble messages. */
  private static final int CHARS_MIN = 3;

  private final List<String> secrets = new ArrayList<>();

  public Secrets() {}

  /** Replaces the set of secrets, and adds the encoded forms that drivers may print. */
  public void replace(Collection<String> with) {
    secrets.clear();
    for (String secret : with) {
      if (secret.length() >= CHARS_MIN) {
        secrets.add(secret);
        secrets.add(URLEncoder.encode(secret, StandardCharsets.UTF_8));
      }
    }
    // Mask the longest first, because one secret may contain another.
    secrets.sort(Comparator.comparingInt(String::length).reversed());
  }

  public String mask(String text) {
    String masked = text;
    for (String secret : secrets) {
      masked = masked.replace(secret, "***");
    }
    return masked;
  }
}
