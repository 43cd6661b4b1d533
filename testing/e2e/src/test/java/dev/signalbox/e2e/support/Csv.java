package dev.signalbox.e2e.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses RFC 4180 CSV, and distinguishes NULL from an empty string. */
public final class Csv {
  private final String text;
  private int at;

  private Csv(String text) {
    this.text = text;
  }

  /** The fields of each record. An unquoted empty field is null. */
  public static List<List<@Nullable String>> records(byte[] csv) {
    Csv reader = new Csv(new String(csv, UTF_8));
    List<List<@Nullable String>> records = new ArrayList<>();
    while (reader.at < reader.text.length()) {
      records.add(reader.record());
    }
    return records;
  }

  private List<@Nullable String> record() {
    List<@Nullable String> fields = new ArrayList<>();
    do {
      fields.add(text.charAt(at) == '"' ? quoted() : plain());
    } while (text.charAt(at++) == ',');
    return fields;
  }

  private @Nullable String plain() {
    int start = at;
    while (text.charAt(at) != ',' && text.charAt(at) != '\n') {
      at++;
    }
    return at == start ? null : text.substring(start, at);
  }

  private String quoted() {
    StringBuilder field = new StringBuilder();
    while (true) {
      int end = text.indexOf('"', at + 1);
      field.append(text, at + 1, end);
      at = end + 1;
      if (text.charAt(at) != '"') {
        return field.toString();
      }
      field.append('"');
    }
  }
}
