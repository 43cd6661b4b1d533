package dev.signalbox.rows.output;

import dev.signalbox.core.text.JsonString;
import java.util.Base64;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Formats values as JSON. Numbers of every width and decimals become JSON numbers with all their
 * digits, bytes become base64, and other text values become strings. NaN and infinities also become
 * strings, because JSON has no number for them.
 */
public final class JsonText {
  /** Writes the values of a database's JSON type unchanged, without validating them. */
  public static final JsonText TRUSTING = new JsonText(UnaryOperator.identity());

  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?");

  private final UnaryOperator<String> documents;

  /** {@code documents} converts a value of a database's JSON type to the text to write. */
  public JsonText(UnaryOperator<String> documents) {
    this.documents = documents;
  }

  public String of(Value value) {
    StringBuilder json = new StringBuilder();
    append(value, json);
    return json.toString();
  }

  public void append(Value value, StringBuilder json) {
    switch (value) {
      case Value.Null ignored -> json.append("null");
      case Value.Bool bool -> json.append(bool.value());
      case Value.Int number -> json.append(number.value());
      case Value.Real real ->
          number(Double.toString(real.value()), Double.isFinite(real.value()), json);
      case Value.Bytes bytes ->
          JsonString.quote(Base64.getEncoder().encodeToString(bytes.value()), json);
      case Value.Text text -> append(text, json);
      case Value.Array array -> {
        json.append('[');
        for (int i = 0; i < array.values().size(); i++) {
          json.append(i == 0 ? "" : ",");
          append(array.values().get(i), json);
        }
        json.append(']');
      }
    }
  }

  private void append(Value.Text text, StringBuilder json) {
    switch (text.kind()) {
      case DECIMAL -> number(text.value(), NUMBER.matcher(text.value()).matches(), json);
      case JSON -> json.append(documents.apply(text.value()));
      case STRING, DATE, TIME, TIMESTAMP, TIMESTAMP_TZ, INTERVAL, UUID ->
          JsonString.quote(text.value(), json);
    }
  }

  private static void number(String text, boolean known, StringBuilder json) {
    if (known) {
      json.append(text);
    } else {
      JsonString.quote(text, json);
    }
  }
}
