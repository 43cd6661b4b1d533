package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.Diagnosis;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The results of {@code signalbox doctor}, as lines such as "FAILED n1 disk: summary -> advice".
 */
record Findings(Diagnosis diagnosis) {
  static Findings parse(String json) throws IOException {
    Diagnosis.Builder diagnosis = Diagnosis.newBuilder();
    JsonFormat.parser().merge(json, diagnosis);
    return new Findings(diagnosis.build());
  }

  List<String> lines() {
    return diagnosis.getChecksList().stream()
        .map(
            c ->
                "%s %s %s: %s -> %s"
                    .formatted(
                        c.getStatus(), c.getNode(), c.getName(), c.getSummary(), c.getAdvice()))
        .toList();
  }

  /** Whether a line consists of these parts in order, with anything between and after them. */
  boolean has(String start, String... parts) {
    StringBuilder pattern = new StringBuilder(Pattern.quote(start));
    Stream.of(parts).forEach(part -> pattern.append(".*").append(Pattern.quote(part)));
    return lines().stream().anyMatch(line -> line.matches(pattern + ".*"));
  }

  Findings expect(String start, String... parts) {
    assertThat(has(start, parts)).as("%s %s in:%n%s", start, List.of(parts), this).isTrue();
    return this;
  }

  @Override
  public String toString() {
    return String.join("\n", lines());
  }
}
