package dev.signalbox.core.text;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Parses the top level of a JSON array. Uses no library, because the state machine needs the same
 * result in every release.
 */
public final class JsonArray {
  private static final int DEPTH_MAX = 50;
  private static final Pattern SCALAR =
      Pattern.compile("true|false|null|-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

  private static final class NotJson extends Exception {
    private static final long serialVersionUID = 1;
  }

  private final String text;
  private int at;
  private BiConsumer<String, String> onMember = (_, _) -> {};

  private JsonArray(String text) {
    this.text = text;
  }

  /**
   * Returns the array's items: strings without their quotes, null as an empty string, and other
   * values as written. Empty if the text is not a JSON array.
   */
  public static Optional<List<String>> items(String text) {
    JsonArray reader = new JsonArray(text.strip());
    try {
      if (!reader.take('[')) {
        return Optional.empty();
      }
      List<String> items = reader.members(']', 0);
      return reader.at == reader.text.length() ? Optional.of(items) : Optional.empty();
    } catch (NotJson e) {
      return Optional.empty();
    }
  }

  /** Whether the text is exactly one JSON value. */
  public static boolean isJson(String text) {
    return items("[" + text + "]").filter(items -> items.size() == 1).isPresent();
  }

  /** The JSON text of each object member by key, or array item by index. Empty for other text. */
  public static Optional<Map<String, String>> fields(String text) {
    JsonArray reader = new JsonArray(text.strip());
    Map<String, String> fields = new LinkedHashMap<>();
    reader.onMember = fields::put;
    try {
      boolean array = reader.take('[');
      require(array || reader.take('{'));
      reader.members(array ? ']' : '}', 0);
      return reader.at == reader.text.length() ? Optional.of(fields) : Optional.empty();
    } catch (NotJson e) {
      return Optional.empty();
    }
  }

  /** Rewrites a JSON array or object without spaces and with sorted keys. Other text stays. */
  public static String canonical(String text) {
    Map<String, String> fields = fields(text).orElse(null);
    if (fields == null) {
      return text;
    }
    fields.replaceAll(
        (_, json) ->
            json.startsWith("\"")
                ? quoted(items("[" + json + "]").orElseThrow().getFirst())
                : canonical(json));
    return text.strip().startsWith("[")
        ? "[" + String.join(",", fields.values()) + "]"
        : new TreeMap<>(fields)
            .entrySet().stream()
                .map(each -> quoted(each.getKey()) + ":" + each.getValue())
                .collect(Collectors.joining(",", "{", "}"));
  }

  /** Formats the strings as a JSON array, on one line. */
  public static String of(List<String> items) {
    return items.stream().map(JsonArray::quoted).collect(Collectors.joining(",", "[", "]"));
  }

  public static String quoted(String item) {
    StringBuilder json = new StringBuilder("\"");
    for (int i = 0; i < item.length(); i++) {
      char c = item.charAt(i);
      if (c < ' ') {
        json.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return json.append('"').toString();
  }

  private List<String> members(char close, int depth) throws NotJson {
    List<String> members = new ArrayList<>();
    require(depth < DEPTH_MAX);
    if (take(close)) {
      return members;
    }
    do {
      String key = Integer.toString(members.size());
      if (close == '}') {
        require(take('"'));
        key = string();
        require(take(':'));
      }
      int start = at;
      members.add(value(depth));
      if (depth == 0) {
        onMember.accept(key, text.substring(start, at).strip());
      }
    } while (take(','));
    require(take(close));
    return members;
  }

  private String value(int depth) throws NotJson {
    if (take('"')) {
      return string();
    }
    int start = at;
    if (take('[') || take('{')) {
      members(text.charAt(start) == '[' ? ']' : '}', depth + 1);
      return text.substring(start, at);
    }
    Matcher scalar = SCALAR.matcher(text).region(at, text.length());
    require(scalar.lookingAt());
    at = scalar.end();
    return scalar.group().equals("null") ? "" : scalar.group();
  }

  private String string() throws NotJson {
    StringBuilder string = new StringBuilder();
    boolean hasSurrogates = false;
    for (char c = next(); c != '"'; c = next()) {
      string.append(c == '\\' ? escaped() : c);
      hasSurrogates |= Character.isSurrogate(string.charAt(string.length() - 1));
    }
    // Reject unpaired surrogates, because they cannot be encoded as UTF-8.
    require(
        !hasSurrogates
            || string.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE));
    return string.toString();
  }

  private char escaped() throws NotJson {
    char c = next();
    if (c != 'u') {
      int known = "\"\\/bfnrt".indexOf(c);
      require(known >= 0);
      return "\"\\/\b\f\n\r\t".charAt(known);
    }
    for (int digit = 0; digit < 4; digit++) {
      require(HexFormat.isHexDigit(next()));
    }
    return (char) HexFormat.fromHexDigits(text, at - 4, at);
  }

  private char next() throws NotJson {
    require(at < text.length());
    return text.charAt(at++);
  }

  private boolean take(char wanted) {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    boolean found = at < text.length() && text.charAt(at) == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private static void require(boolean valid) throws NotJson {
    if (!valid) {
      throw new NotJson();
    }
  }
}
