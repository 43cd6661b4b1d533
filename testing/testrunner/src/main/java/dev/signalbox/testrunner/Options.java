package dev.signalbox.testrunner;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command line.
 *
 * @param module empty for all modules
 * @param patterns {@code Class} or {@code Class#method}, with {@code *} as a wildcard; they select
 *     tests of any suite
 * @param properties {@code -D} options for the test JVMs
 */
record Options(
    Set<Suite> suites,
    boolean fast,
    int forks,
    String module,
    List<String> patterns,
    List<String> properties) {
  private static final int DEFAULT_FORKS_MAX = 6;

  static Options parse(List<String> arguments) {
    EnumSet<Suite> suites = null;
    boolean fast = false;
    // One more than there are cores, because tests of real processes often wait.
    int forks = Math.min(Runtime.getRuntime().availableProcessors() + 1, DEFAULT_FORKS_MAX);
    List<String> names = new ArrayList<>();
    List<String> properties = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      switch (argument) {
        case "--all" -> suites = EnumSet.allOf(Suite.class);
        case "--only" -> suites = parseSuites(value(arguments, ++i));
        case "--except" -> suites = EnumSet.complementOf(parseSuites(value(arguments, ++i)));
        case "--fast" -> fast = true;
        case "--forks" -> forks = parseForks(value(arguments, ++i));
        default -> (argument.startsWith("-D") ? properties : names).add(argument);
      }
    }
    if (names.size() > 2 || names.stream().anyMatch(name -> name.startsWith("-"))) {
      throw new IllegalArgumentException(
          "expected MODULE [CLASS], not " + names + "; see ./dev help");
    }
    String module = names.isEmpty() ? "" : names.getFirst();
    List<String> patterns = names.size() < 2 ? List.of() : List.of(names.getLast().split(",", -1));
    if (suites == null) {
      suites =
          (module.isEmpty() || fast)
              ? EnumSet.of(Suite.DEFAULT)
              : EnumSet.of(Suite.DEFAULT, Suite.INTEGRATION);
    }
    return new Options(suites, fast, forks, module, patterns, properties);
  }

  private static String value(List<String> arguments, int index) {
    if (index == arguments.size()) {
      throw new IllegalArgumentException(arguments.getLast() + " needs a value");
    }
    return arguments.get(index);
  }

  private static int parseForks(String text) {
    if (!text.matches("[1-9][0-9]?")) {
      throw new IllegalArgumentException("--forks must be from 1 to 99, not " + text);
    }
    return Integer.parseInt(text);
  }

  private static EnumSet<Suite> parseSuites(String tags) {
    return EnumSet.copyOf(Stream.of(tags.split(",", -1)).map(Suite::named).toList());
  }

  /** Runs of different suites have different report directories, so that they can overlap. */
  String reportName() {
    return suites.size() == Suite.values().length
        ? "all"
        : suites.stream().map(Suite::tag).collect(Collectors.joining("-"));
  }

  boolean selectsWholeSuites() {
    return module.isEmpty() && !fast;
  }

  boolean includes(TestModule candidate) {
    return (module.isEmpty() || module.equals(candidate.name()))
        && !(fast && candidate.name().equals(TestModule.SMOKE))
        && !(suites.equals(Set.of(Suite.DEFAULT))
            && TestModule.OUTSIDE_DEFAULT.contains(candidate.name()));
  }

  List<TestCase> select(List<TestCase> tests) {
    for (String pattern : patterns) {
      if (tests.stream().noneMatch(test -> matches(pattern, test))) {
        throw new IllegalArgumentException("no test of " + module + " matches " + pattern);
      }
    }
    return tests.stream().filter(this::selects).toList();
  }

  private boolean selects(TestCase test) {
    if (!patterns.isEmpty()) {
      return patterns.stream().anyMatch(pattern -> matches(pattern, test));
    }
    return !isBenchmark(test)
        && suites.contains(test.suite())
        && !(fast && test.tags().contains("slow"));
  }

  /** The suites that {@code --all} would add; empty unless the whole default suite is selected. */
  List<Suite> leftToAll() {
    return Stream.of(Suite.values())
        .filter(
            suite ->
                selectsWholeSuites() && suites.contains(Suite.DEFAULT) && !suites.contains(suite))
        .toList()
        .reversed();
  }

  /** A benchmark that is written with JUnit runs only when it is named. */
  private static boolean isBenchmark(TestCase test) {
    return test.className().endsWith("Bench");
  }

  private static boolean matches(String pattern, TestCase test) {
    String name = test.simpleName() + (pattern.contains("#") ? "#" + test.method() : "");
    return name.matches("\\Q" + pattern.replace("*", "\\E.*\\Q") + "\\E");
  }
}
