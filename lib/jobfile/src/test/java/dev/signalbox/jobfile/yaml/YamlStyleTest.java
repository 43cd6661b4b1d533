package dev.signalbox.jobfile.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlStyleTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "~",
        "plain",
        "8080",
        "0 3 * * *",
        "it's: \"both\" # no comment",
        " led by a space",
        "a\nb",
        "a\n\n  b\n",
        "one line\n",
        "\n a\n\n\n",
        "  indented\nmore",
        "\ttab\n\tlines\n",
        "\n",
        " \n ",
        "a\r\nb",
        "\u0007 bell \\ \u2028 é 🚂\n",
        "${params.tick}",
        "%[",
        "- a",
        "no",
        "010",
        "1e3",
        "*/5 * * * *",
        "<<",
        "trailing space ",
        "a \nb\n",
        "a\tb",
        "a\rb",
        "a\u0085b\n",
        "a\u2029 b",
        "\ufeffa",
        "\u0000\u007f\ufffe",
        "🚂",
        "---\n...\n",
      })
  void eachTextIsReadAsItWasWritten(String text) {
    assertRoundTrip(text);
  }

  @Test
  void everyShortCombinationOfSpecialCharactersIsReadAsItWasWritten() {
    List<String> parts =
        List.of("", "a", " ", "\n", "\t", "\r", "#", ":", "-", "?", ",", "'", "\\", "\u00a0", "🚂");
    for (String first : parts) {
      for (String second : parts) {
        parts.forEach(third -> assertRoundTrip(first + second + third));
      }
    }
  }

  @Test
  void scriptsAreBlocksAndOnlyAmbiguousValuesAreQuoted() {
    List<String> shared = List.of("a", "b");
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("needs", shared);
    document.put("after", shared);
    document.put("env", new TreeMap<>(Map.of("A", "3", "B", "no", "C", "010", "D", "${vars.d}")));
    document.put("script", "cd /srv\nmake 'all'\n");

    assertThat(YamlStyle.dump(document))
        .isEqualTo(
            """
            needs: [a, b]
            after: [a, b]
            env:
              A: 3
              B: 'no'
              C: '010'
              D: ${vars.d}
            script: |
              cd /srv
              make 'all'
            """);
  }

  private static void assertRoundTrip(String text) {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("top", text);
    document.put("within", Map.of("list", List.of("a, b", text), "text", text));
    String written = YamlStyle.dump(document);
    Problems problems = new Problems();
    YamlNode read = new YamlReader(problems).read(written).orElseThrow(AssertionError::new);
    assertThat(problems.all()).as(written).isEmpty();
    assertThat(texts(read)).as(written).isEqualTo(document);
  }

  private static Object texts(YamlNode node) {
    return switch (node) {
      case YamlNode.Scalar scalar -> scalar.isNull() ? scalar : scalar.text();
      case YamlNode.Sequence list -> list.items().stream().map(YamlStyleTest::texts).toList();
      case YamlNode.Mapping map ->
          map.entries().stream()
              .collect(
                  Collectors.toMap(entry -> entry.key().text(), entry -> texts(entry.value())));
    };
  }
}
