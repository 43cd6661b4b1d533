package dev.signalbox.spi.task;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A job file setting of a task type. Its values may contain references, including to secrets.
 *
 * @param problem validates a value, or a map's key, and returns an error such as "must be a
 *     number". Constants are checked when the job is parsed, and other values when the attempt
 *     starts
 */
public record Setting(
    String name, Form form, String description, Function<String, Optional<String>> problem) {
  public enum Form {
    REQUIRED_TEXT,
    TEXT,
    MAP
  }

  public Setting(String name, Form form, String description) {
    this(name, form, description, _ -> Optional.empty());
  }

  /** Returns this setting with a check. The expected form completes the sentence "it must be". */
  public Setting mustBe(String expected, Predicate<String> valid) {
    return new Setting(
        name,
        form,
        description,
        text -> valid.test(text) ? Optional.empty() : Optional.of("must be " + expected));
  }

  /** The flattened key, {@code name.entry}, that stores one entry of a map-valued setting. */
  public String keyOf(String entry) {
    return name + "." + entry;
  }

  /** Extracts this map-valued setting's entries from a task's flattened settings. */
  public Map<String, String> entriesIn(Map<String, String> stored) {
    Map<String, String> entries = new TreeMap<>();
    String prefix = keyOf("");
    stored.forEach(
        (key, text) -> {
          if (key.startsWith(prefix)) {
            entries.put(key.substring(prefix.length()), text);
          }
        });
    return entries;
  }
}
