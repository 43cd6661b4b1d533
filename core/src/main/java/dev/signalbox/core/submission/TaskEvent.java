package dev.signalbox.core.submission;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An event that a task sends by writing a task output, to start the jobs that listen for it.
 *
 * @param id the deduplication key: a job starts only one run per id, for as long as the cluster
 *     retains request ids
 */
public record TaskEvent(String event, String id, Map<String, String> fields) {
  /** The task output that carries events. Further ones add an underscore and a suffix. */
  public static final String OUTPUT = "signalbox_event";

  private static final List<String> KEYS = List.of("event", "id", "fields");

  /** Throws an {@link IllegalArgumentException} with a message for users. */
  public TaskEvent {
    fields = Bounds.copy(new TreeMap<>(fields));
    if (!Bounds.isName(event)) {
      throw new IllegalArgumentException("\"event\" must be an event's name");
    }
    if (id.isEmpty()) {
      throw new IllegalArgumentException("an event needs an \"id\"");
    }
    for (Map.Entry<String, String> field : fields.entrySet()) {
      if (!Bounds.isVariable(field.getKey()) || field.getValue().indexOf('\0') >= 0) {
        throw new IllegalArgumentException(
            Quoting.quote(field.getKey()) + " is not a field name, or has a NUL character");
      }
    }
  }

  public static boolean isOutput(String name) {
    return name.equals(OUTPUT) || name.startsWith(OUTPUT + "_");
  }

  /** Parses the events in task outputs, in order. Throws IllegalArgumentException if invalid. */
  public static List<TaskEvent> in(Map<String, String> outputs) {
    return new TreeMap<>(outputs)
        .entrySet().stream()
            .filter(output -> isOutput(output.getKey()))
            .flatMap(output -> parse(output.getValue().strip(), 0))
            .toList();
  }

  /**
   * Parses one JSON event, or a list of them. A SQL task produces one event per result row, either
   * joined by commas or as a JSON array of strings.
   */
  private static Stream<TaskEvent> parse(String text, int depth) {
    if (text.isEmpty()) {
      return Stream.empty();
    }
    if (text.startsWith("{") && JsonArray.isJson(text)) {
      Map<String, String> members = members(text);
      if (!KEYS.containsAll(members.keySet())) {
        throw new IllegalArgumentException("an event has only the keys " + String.join(", ", KEYS));
      }
      String fields = members.getOrDefault("fields", "");
      return Stream.of(
          new TaskEvent(
              members.getOrDefault("event", ""),
              members.getOrDefault("id", ""),
              fields.isEmpty() ? Map.of() : members(fields)));
    }
    return JsonArray.items(text.startsWith("[") ? text : "[" + text + "]")
        .filter(_ -> depth < 3)
        .orElseThrow(
            () -> new IllegalArgumentException("it is not a JSON object, or an array of those"))
        .stream()
        .flatMap(item -> parse(item.strip(), depth + 1));
  }

  private static Map<String, String> members(String object) {
    Map<String, String> members =
        new TreeMap<>(
            JsonArray.fields(object)
                .filter(_ -> object.startsWith("{"))
                .orElseThrow(() -> new IllegalArgumentException("\"fields\" must be an object")));
    members.replaceAll(
        (_, json) -> TypedValue.ofJson(json).isNullOrEmpty() ? "" : TypedValue.ofJson(json).text());
    return members;
  }

  public void write(ByteWriter out) {
    out.string(event).string(id).map(fields);
  }

  public static TaskEvent read(ByteReader in) {
    return new TaskEvent(in.string(), in.string(), in.map());
  }
}
