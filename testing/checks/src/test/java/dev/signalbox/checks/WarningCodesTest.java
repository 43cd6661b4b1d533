package dev.signalbox.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.warning.LogWarning;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every warning that Java code gives a task has a code, and the reference lists every code. */
final class WarningCodesTest {
  private static final Pattern CONSTANT = Pattern.compile("\\bWarningCode\\s*\\.([A-Z_]+)\\b");
  private static final Pattern IN_PYTHON = Pattern.compile("\\bwarn\\(\\s*\"([a-z]+\\.[a-z-]+)\"");
  private static final Pattern UNCODED = Pattern.compile("\"(Warning|WARNING)[: ]");

  private static Map<String, String> product() {
    Map<String, String> files = new TreeMap<>(Repository.here().files());
    files.keySet().removeIf(file -> !file.matches("(?!testing/).*/src/main/.*\\.java"));
    files.keySet().removeIf(file -> file.contains("/core/warning/"));
    return files;
  }

  @Test
  void noWarningIsOnlyALogLine() {
    Map<String, String> files = product();
    assertThat(files).isNotEmpty();
    files.values().removeIf(text -> !UNCODED.matcher(text).find());
    assertThat(files.keySet()).as("start the text with a WarningCode's prefix()").isEmpty();
  }

  @Test
  void everyCodeIsUsedAndTheTableIsSorted() {
    Set<String> used = new TreeSet<>();
    product().values().stream()
        .flatMap(text -> CONSTANT.matcher(text).results())
        .forEach(name -> used.add(WarningCode.valueOf(name.group(1)).id()));
    Repository.here().files().entrySet().stream()
        .filter(file -> file.getKey().matches("python/.*/src/.*\\.py"))
        .flatMap(file -> IN_PYTHON.matcher(file.getValue()).results())
        .forEach(id -> used.add(id.group(1)));
    assertThat(Stream.of(WarningCode.values()).map(WarningCode::id))
        .containsExactlyElementsOf(used);
  }

  @Test
  void everyCodeSurvivesTheLogAndTheOutputsFile() {
    for (WarningCode code : WarningCode.values()) {
      Warning warning = LogWarning.in("a.csv: " + code.prefix() + "x: y").orElseThrow();
      assertThat(Warning.ofOutput(warning.outputLine().split("=", 2)[1]))
          .isEqualTo(code.of("a.csv: x: y"));
    }
  }

  @Test
  void theReferenceIsCurrent() throws IOException {
    Path page = Repository.root().resolve("docs/reference/warnings.md");
    String text = Files.readString(page);
    String current =
        Stream.of(WarningCode.values())
            .map(code -> "| `%s` | %s | %s |\n".formatted(code.id(), code.cause(), code.remedy()))
            .collect(Collectors.joining("", text.substring(0, text.indexOf("| `check.")), ""));
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      Files.writeString(page, current);
    }
    assertThat(Files.readString(page))
        .as("rewrite the page with -Dsignalbox.golden=write")
        .isEqualTo(current);
  }
}
