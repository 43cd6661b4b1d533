package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests small job files that would expand to gigabytes. */
class ForEachSizeTest {
  private static String tasks(int count, String each) {
    return IntStream.range(0, count)
        .mapToObj(i -> "  t" + i + ": " + each + "\n")
        .collect(Collectors.joining());
  }

  static List<String> files() {
    String argument = ", \"${each}" + "0".repeat(60_000) + "\"";
    return List.of(
        "  t: {for-each: {from: 1, to: 10000}, command: [echo" + argument.repeat(9) + "]}",
        tasks(5_000, "{script: x, for-each: {from: 1, to: 9000}}"),
        tasks(5_000, "{script: x, for-each: {from: 1, to: 9000}, at-most: 2}"),
        """
          a: {script: x, for-each: {from: 1, to: 4900}}
          b: {script: x, for-each: {from: 1, to: 4900}, needs: a}
        """);
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("files")
  void oversizedLoopsAreRejectedBeforeExpansion(String tasks) {
    JobFile.Result result =
        JobFile.parse(
            ("tasks:\n" + tasks).getBytes(StandardCharsets.UTF_8),
            new JobFile.Defaults("job", "/jobs"));
    assertThat(result)
        .isInstanceOfSatisfying(
            JobFile.Result.Bad.class,
            bad -> assertThat(bad.problems().getFirst().show("f")).contains("use fewer items"));
  }
}
