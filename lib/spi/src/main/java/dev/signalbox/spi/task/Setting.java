package dev.signalbox.spi.task;
import java.util.function.Function;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.Map;
import java.util.TreeMap;


/**
 * A key of a task type. Its texts may contain references, also to secrets.
 *
 * @param problem says what is wrong with a value or, for a map, with a name, as in "must be a number". It checks a constant when the job is read, and any other value when the attempt starts
 */
public record Setting(String name, Form form, String description, Function<String, Optional<String>> problem) {
  /** How the value is written. */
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
    return new Setting(name, form, description, text -> valid.test(text) ? Optional.empty() : Optional.of("must be " + expected));
  }

  /** The key under which a task stores one entry of this map. */
  public String keyOf(String entry) {
    return name + "." + entry;
  }

  /** The entries of this map among a task's stored settings. */
  public Map<String, String> entriesIn(Map<String, String> stored) {
    Map<String, String> entries = new TreeMap<>();
    String prefix = keyOf("");
    stored.forEach((key, text) -> { if (key.startsWith(prefix)) { entries.put(key.substring(prefix.length()), text); } });
    return entries;
  }
}
