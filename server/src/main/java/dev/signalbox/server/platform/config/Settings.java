package dev.signalbox.server.platform.config;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user's settings, read key by key. A key that is never read is reported as unknown, so each
 * key is declared only where it is read.
 */
final class Settings {
  private static final int SHOWN_CHARS_MAX = 80;

  /**
   * One setting as the user wrote it.
   *
   * @param values a single value, the items of a list, or nothing for an empty section
   * @param where file:line:column, or the command-line option
   */
  record Given(String key, List<String> values, boolean list, String where) {}

  private final Map<String, Given> given = new LinkedHashMap<>();
  private final Set<String> asked = new HashSet<>();
  private final Set<String> unshown = new HashSet<>();
  private final SortedMap<String, String> defaults = new TreeMap<>();
  private final List<ConfigProblem> problems = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();

  /** Later entries override earlier ones, so the command line comes after the file. */
  Settings(Collection<Given> all) {
    all.forEach(each -> given.put(each.key, each));
  }

  <T> T one(String key, String defaultText, Function<String, T> parser) {
    defaults.put(key, defaultText);
    return named(key, parser, parser.apply(defaultText));
  }

  /** Like {@link #one}, but error messages omit the value, which may contain a secret. */
  <T> T oneRedacted(String key, String defaultText, Function<String, T> parser) {
    unshown.add(key);
    return one(key, defaultText, parser);
  }

  /** Reads a setting whose key contains a user-chosen name. */
  <T> T named(String key, Function<String, T> parser, T otherwise) {
    asked.add(key);
    Given found = given.get(key);
    if (found == null) {
      return otherwise;
    }
    if (found.list || found.values.size() != 1) {
      problem(found, found.list ? "takes one value, not a list" : "has no value");
      return otherwise;
    }
    T value = parse(found, found.values.getFirst(), parser);
    return value == null ? otherwise : value;
  }

  /** Like {@link #named}, but error messages omit the value, which may contain a secret. */
  <T> T unshown(String key, Function<String, T> parser, T otherwise) {
    unshown.add(key);
    return named(key, parser, otherwise);
  }

  /** Reads a list setting, which is empty by default. */
  <T> List<T> many(String key, Function<String, T> parser) {
    defaults.put(key, "[]");
    return list(key, Stream::of, parser);
  }

  /** Reads a list whose key contains a user-chosen name. Values are also split at commas. */
  <T> List<T> namedMany(String key, Function<String, T> parser) {
    return list(key, text -> Stream.of(text.split(",", -1)).map(String::strip), parser);
  }

  private <T> List<T> list(
      String key, Function<String, Stream<String>> items, Function<String, T> parser) {
    asked.add(key);
    Given found = given.get(key);
    return found == null
        ? List.of()
        : found.values.stream()
            .flatMap(items)
            .flatMap(text -> Stream.<T>ofNullable(parse(found, text, parser)))
            .toList();
  }

  /** Accepts a key that has no effect, and adds a notice if it is set. */
  void deprecated(String key, String defaultText, Function<String, ?> parser, String advice) {
    one(key, defaultText, parser);
    Given found = given.get(key);
    if (found != null) {
      notices.add(found.where + ": notice: " + key + " has no effect; " + advice);
    }
  }

  void notice(String text) {
    notices.add("notice: " + text);
  }

  List<String> notices() {
    return List.copyOf(notices);
  }

  /** Records an error for a key that conflicts with other settings, if it is set. */
  void reject(String key, String what) {
    Optional.ofNullable(given.get(key)).ifPresent(found -> problem(found, what));
  }

  /** The user-chosen names between a key prefix and suffix, such as the names of queues. */
  List<String> names(String before, String after, Predicate<String> allowed) {
    defaults.put(before + "NAME" + after, "");
    List<String> names = new ArrayList<>();
    for (Given each : given.values()) {
      String key = each.key;
      boolean fits =
          key.startsWith(before)
              && key.endsWith(after)
              && key.length() > before.length() + after.length();
      if (!fits || asked.contains(key)) {
        continue;
      }
      String name = key.substring(before.length(), key.length() - after.length());
      asked.add(key);
      if (allowed.test(name)) {
        names.add(name);
      } else {
        problem(each, "has an invalid name: \"" + shown(name) + "\"; use letters, digits, _, -, .");
      }
    }
    return names;
  }

  private <T> @Nullable T parse(Given found, String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      String value = unshown.contains(found.key) ? "the value" : "\"" + shown(text) + "\"";
      problem(found, value + " " + e.getMessage());
      return null;
    }
  }

  private void problem(Given found, String what) {
    problems.add(
        new ConfigProblem(
            found.where, ErrorCode.CONFIG_INVALID_VALUE.message(found.key + ": " + what)));
  }

  /** The keys that were read. NAME stands for a name that the user chooses. */
  SortedSet<String> keys() {
    SortedSet<String> keys = new TreeSet<>(asked);
    keys.addAll(defaults.keySet());
    return keys;
  }

  /** Every key with its default as text. Keys with a NAME placeholder have an empty default. */
  SortedMap<String, String> defaults() {
    return defaults;
  }

  /** Returns all errors, including unknown keys. Call it after all settings have been read. */
  List<ConfigProblem> problems() {
    List<ConfigProblem> all = new ArrayList<>(problems);
    for (Given each : given.values()) {
      if (!asked.contains(each.key)) {
        unknown(each).ifPresent(all::add);
      }
    }
    // A plain lambda, because linking those inside Comparator.comparing would slow every start.
    all.sort((a, b) -> byNumbers(a.where(), b.where()));
    return all;
  }

  private Optional<ConfigProblem> unknown(Given each) {
    if (keys().stream().anyMatch(key -> key.startsWith(each.key + "."))) {
      return each.values.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new ConfigProblem(
                  each.where,
                  ErrorCode.CONFIG_INVALID_VALUE.message(
                      each.key + " is a section; it takes keys, not a value")));
    }
    String hint =
        asked.stream()
            .min(Comparator.comparingInt(key -> Nearest.distance(key, each.key)))
            .filter(key -> Nearest.distance(key, each.key) <= Math.max(2, each.key.length() / 3))
            .map(key -> " Did you mean \"" + key + "\"?")
            .orElse(" docs/reference/configuration.md lists all keys.");
    return Optional.of(
        new ConfigProblem(
            each.where,
            ErrorCode.CONFIG_UNKNOWN_KEY.message(
                "unknown key \"" + shown(each.key) + "\"." + hint)));
  }

  private static String shown(String text) {
    String clean = text.replaceAll("\\p{Cntrl}", "?");
    return clean.length() <= SHOWN_CHARS_MAX ? clean : clean.substring(0, SHOWN_CHARS_MAX) + "…";
  }

  /** Compares embedded numbers by value, so that line 9 sorts before line 10. */
  private static int byNumbers(String a, String b) {
    Function<String, String> padded =
        text -> text.replaceAll("[0-9]+", "00000000$0").replaceAll("0*([0-9]{9})", "$1");
    return padded.apply(a).compareTo(padded.apply(b));
  }
}
