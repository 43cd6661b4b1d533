package dev.signalbox.sql.database;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.rows.output.Value;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Masks secrets in messages from any source. */
public final class Secrets {
  /** Shorter secrets are not masked: they occur within words, so masking would garble messages. */
  private static final int CHARS_MIN = 3;

  private final List<String> secrets = new ArrayList<>();

  private List<String> outputs = List.of();

  public Secrets() {}

  /** Replaces the set of secrets, and adds the encoded forms that drivers may print. */
  public void replace(Collection<String> with) {
    secrets.clear();
    outputs = List.of();
    add(with);
  }

  /** Adds earlier tasks' secret outputs, which are also masked in results. */
  public void addOutputs(List<String> values) {
    outputs =
        values.stream()
            .filter(value -> Bounds.bytes(value) >= Bounds.MASKED_BYTES_MIN)
            .flatMap(value -> Stream.of(value, value.replace("'", "''"), escaped(value)))
            .distinct()
            .toList();
    add(outputs);
  }

  private static String escaped(String value) {
    String json = JsonArray.quoted(value);
    return json.substring(1, json.length() - 1);
  }

  private void add(Collection<String> more) {
    for (String secret : more) {
      if (secret.length() >= CHARS_MIN) {
        secrets.add(secret);
        secrets.add(URLEncoder.encode(secret, StandardCharsets.UTF_8));
      }
    }
    // Mask the longest first, because one secret may contain another.
    secrets.sort(Comparator.comparingInt(String::length).reversed());
  }

  public boolean masksResults() {
    return !outputs.isEmpty();
  }

  /** Masks only secret outputs, because a password can be an ordinary word in the data. */
  public String maskResult(String text) {
    return outputs.stream().reduce(text, (masked, output) -> masked.replace(output, "***"));
  }

  public Value maskResult(Value value) {
    return switch (value) {
      case Value.Text(Value.Kind kind, String text)
          when kind == Value.Kind.STRING || kind == Value.Kind.JSON ->
          new Value.Text(kind, maskResult(text));
      case Value.Array(List<Value> items) ->
          new Value.Array(items.stream().map(this::maskResult).toList());
      default -> value;
    };
  }

  public String mask(String text) {
    String masked = text;
    for (String secret : secrets) {
      masked = masked.replace(secret, "***");
    }
    return masked;
  }
}
