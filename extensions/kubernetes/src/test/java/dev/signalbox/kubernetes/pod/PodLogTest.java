package dev.signalbox.kubernetes.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.tck.Recorder;
import dev.signalbox.worker.output.OutputWriter;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that rereading a log yields each line once, and that lines lost to rotation are detected.
 */
class PodLogTest {
  private static final String FIRST = "2026-01-01T00:00:00Z " + "x".repeat(2 << 20) + "\n";
  private static final String NEXT = "2026-01-01T00:00:01Z next\n";

  @TempDir Path temp;

  private boolean hasGap(String... answers) throws Exception {
    PodLog log = new PodLog("", time -> {});
    try (OutputWriter writer = new OutputWriter(temp.resolve("output"), 1 << 20, List.of())) {
      for (String answer : answers) {
        log.copy(
            new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)), writer, bytes -> {});
      }
    }
    return log.hasGap();
  }

  @Test
  void anErrorOfTheKubeletIsReportedWhole() {
    assertThatThrownBy(() -> hasGap("unable to retrieve container logs"))
        .hasMessage("unable to retrieve container logs");
  }

  /** Lines are stamped before they are written, so a time may be earlier than the one before. */
  @Test
  void everyLineComesOnceWhereverTheLogIsCutAndHoweverItsTimesAreOrdered() throws Exception {
    Random random = new Random(Long.getLong("signalbox.seed", 1));
    for (int round = 0; round < 200; round++) {
      List<Instant> times =
          IntStream.range(0, 8)
              .mapToObj(i -> Instant.EPOCH.plusMillis(300L * (i + random.nextInt(4))))
              .toList();
      Path file = temp.resolve("output-" + round);
      PodLog log = new PodLog("", time -> {});
      try (OutputWriter writer = new OutputWriter(file, 1 << 20, List.of())) {
        for (int end : new int[] {random.nextInt(8), 8, 8}) {
          log.copy(since(log.since(), times.subList(0, end)), writer, bytes -> {});
        }
        writer.finish();
      }
      assertThat(Recorder.text(file, StreamKind.STDOUT))
          .as("%s", times)
          .isEqualTo("0\n1\n2\n3\n4\n5\n6\n7\n");
    }
  }

  /** Simulates a kubelet, which truncates the time to seconds and filters each line by it. */
  private static InputStream since(String time, List<Instant> times) {
    Instant from =
        time.isEmpty() ? Instant.MIN : Instant.parse(time).with(ChronoField.NANO_OF_SECOND, 0);
    String lines =
        IntStream.range(0, times.size())
            .filter(i -> !times.get(i).isBefore(from))
            .mapToObj(i -> times.get(i) + " " + i + "\n")
            .collect(Collectors.joining());
    return new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void contiguousLogHasNoGap() throws Exception {
    assertThat(hasGap(FIRST, FIRST + NEXT)).isFalse();
  }

  @Test
  void detectsGapWhenLastReadLineIsMissing() throws Exception {
    assertThat(hasGap(FIRST, NEXT)).isTrue();
  }

  @Test
  void detectsGapWhenTimeJumpsWhileReaderLags() throws Exception {
    assertThat(hasGap(FIRST + "2026-01-01T00:00:11Z later\n")).isTrue();
  }
}
