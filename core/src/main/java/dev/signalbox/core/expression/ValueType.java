package dev.signalbox.core.expression;

import dev.signalbox.core.job.Parameter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What is known about a value beyond its text. Where the text of an output could be misread, a SQL
 * task records its type as a second, hidden output, which follows the first one everywhere.
 */
public enum ValueType {
  UNKNOWN,
  TEXT,
  NUMBER,
  BOOLEAN,
  /** Exact items, joined by commas. */
  LIST,
  /** A JSON array, object, boolean or null. */
  JSON;

  private static final String PREFIX = "_sb_type_";

  /** The hidden output for {@code NAME}, or for {@code tasks.TASK.NAME}. */
  public static String key(String output) {
    int name = output.lastIndexOf('.') + 1;
    return output.substring(0, name) + PREFIX + output.substring(name);
  }

  /** The recorded type of one of the values. */
  public static ValueType of(Map<String, String> values, String output) {
    return switch (values.getOrDefault(key(output), "")) {
      case "TEXT" -> TEXT;
      case "NUMBER" -> NUMBER;
      case "LIST" -> LIST;
      case "JSON" -> JSON;
      default -> UNKNOWN;
    };
  }

  /** The parameters, with the types of those that are declared as lists or objects. */
  public static Map<String, String> withDeclared(
      Map<String, String> params, List<Parameter> declared) {
    if (declared.stream().noneMatch(each -> each.type().isJson())) {
      return params;
    }
    Map<String, String> all = new TreeMap<>(params);
    declared.stream()
        .filter(each -> each.type().isJson())
        .forEach(each -> all.put(key(each.name()), JSON.name()));
    return all;
  }

  /** The outputs or parameters that users see. */
  public static Map<String, String> visible(Map<String, String> values) {
    if (values.isEmpty()) {
      return values;
    }
    Map<String, String> visible = new TreeMap<>(values);
    visible.keySet().removeIf(name -> name.startsWith(PREFIX, name.lastIndexOf('.') + 1));
    return visible;
  }

  public static ValueType of(Parameter.Type declared) {
    return switch (declared) {
      case TEXT, DATE, TIME, DATETIME, DURATION -> TEXT;
      case INTEGER, NUMBER -> NUMBER;
      case BOOLEAN -> BOOLEAN;
      case LIST, OBJECT -> JSON;
    };
  }
}
