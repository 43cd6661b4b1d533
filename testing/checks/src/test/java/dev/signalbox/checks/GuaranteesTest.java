package dev.signalbox.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each test that docs/operations/guarantees.md names exists. */
final class GuaranteesTest {
  private static final Pattern TEST_NAME = Pattern.compile("`(\\w+Test)#(\\w+)`");

  @Test
  void everyNamedTestExists() {
    Map<String, String> files = Repository.here().files();
    String page = files.getOrDefault("docs/operations/guarantees.md", "");
    assertThat(page).containsPattern(TEST_NAME);
    assertThat(missing(page, files)).isEmpty();
  }

  @Test
  void missingClassesAndMethodsThatAreNoTestsAreFound() {
    Map<String, String> files =
        Map.of("a/src/test/ATest.java", "@Test @Tag(\"slow\") void good() {} void plain() {}");
    assertThat(missing("`ATest#good` `ATest#plain` `ATest#gone` `BTest#good`", files))
        .containsExactly("`ATest#plain`", "`ATest#gone`", "`BTest#good`");
  }

  private static List<String> missing(String page, Map<String, String> files) {
    return TEST_NAME
        .matcher(page)
        .results()
        .filter(name -> !exists(name.group(1), name.group(2), files))
        .map(MatchResult::group)
        .toList();
  }

  private static boolean exists(String className, String method, Map<String, String> files) {
    // Only further annotations may stand between the test annotation and the method.
    Pattern test =
        Pattern.compile(
            "@(Parameterized)?Test\\b(\\s*(@\\w+|\\([^)]*\\)))*\\s+void " + method + "\\(");
    return files.entrySet().stream()
        .filter(file -> file.getKey().endsWith("/" + className + ".java"))
        .anyMatch(file -> test.matcher(file.getValue()).find());
  }
}
