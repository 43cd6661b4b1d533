package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.keys.KeyTable;
import dev.signalbox.jobfile.keys.TaskKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The key tables of the reference page are generated. {@code -Dsignalbox.golden=write} rewrites
 * them.
 */
class JobFileReferenceTest {
  private static final Path PAGE = Path.of("../../docs/reference/job-file.md");
  private static final Pattern SECTION =
      Pattern.compile("(?s)(<!-- keys: (\\w+) -->\n).*?(<!-- end -->)");

  private final Map<String, KeyTable<?>> tables = new TreeMap<>();

  JobFileReferenceTest() {
    collect(JobKeys.TABLE);
  }

  private void collect(Object schema) {
    if (schema instanceof KeyTable<?> table) {
      assertThat(tables.computeIfAbsent(table.name(), _ -> table)).isSameAs(table);
      table.keys().forEach(key -> collect(key.type().schema()));
    } else if (schema instanceof Map<?, ?> map) {
      map.values().forEach(this::collect);
    } else if (schema instanceof List<?> list) {
      list.forEach(this::collect);
    }
  }

  @Test
  void everyMapHasASection() throws IOException {
    assertThat(SECTION.matcher(Files.readString(PAGE)).results().map(found -> found.group(2)))
        .containsExactlyInAnyOrderElementsOf(tables.keySet());
  }

  @Test
  void sectionsAreCurrent() throws IOException {
    String current =
        SECTION
            .matcher(Files.readString(PAGE))
            .replaceAll(found -> "$1" + Matcher.quoteReplacement(section(found.group(2))) + "$3");
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      Files.writeString(PAGE, current);
    }
    assertThat(Files.readString(PAGE))
        .as("rewrite the page with -Dsignalbox.golden=write")
        .isEqualTo(current);
  }

  private String section(String name) {
    KeyTable<?> table = Objects.requireNonNull(tables.get(name), name);
    if (!table.equals(TaskKeys.TABLE) && TaskKeys.TABLE.keys().containsAll(table.keys())) {
      return "`" + String.join("`, `", table.names()) + "`.\n";
    }
    return table.keys().stream()
        .map(
            key ->
                "| `%s` | %s | %s |\n".formatted(key.name(), key.type().name(), key.description()))
        .collect(Collectors.joining("", "| key | type | meaning |\n|---|---|---|\n", ""));
  }
}
