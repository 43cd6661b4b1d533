package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** At a release's feature level, this build decides and stores exactly what that release did. */
class ReleaseReplayTest {
  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("../testing/compat"))) {
      return all.filter(path -> path.getFileName().toString().matches("\\d+\\.\\d+\\.\\d+"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Tag("slow")
  void recordedCommandsGiveTheRecordedBytes(Path release) throws IOException {
    replay(release, 1);
  }

  @Test
  void soDoesASampleOfTheLatestRelease() throws IOException {
    replay(releases().getLast(), 10);
  }

  private static void replay(Path release, int everyNthScenario) throws IOException {
    List<String> lines;
    try (InputStream in =
        new GZIPInputStream(Files.newInputStream(release.resolve("replay.txt.gz")))) {
      lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    assertThat(lines).hasSizeGreaterThan(1_000);
    FeatureLevel level =
        FeatureLevel.of(Integer.parseInt(lines.getFirst().replace("level ", ""))).orElseThrow();
    State state = new State(level);
    String scenario = "";
    int scenarios = 0;
    for (String line : lines.subList(1, lines.size())) {
      if (line.startsWith("#")) {
        scenario = line;
        scenarios++;
        state = new State(level);
        continue;
      }
      if (scenarios % everyNthScenario != 0) {
        continue;
      }
      String[] step = line.split(" ", -1);
      byte[] entry = HexFormat.of().parseHex(step[1]);
      if (!Scenarios.apply(state, Long.parseLong(step[0]), entry).equals(step[2])) {
        throw new AssertionError(
            "Put the change behind a Feature. At %s, entry %s of %s has another result: %s"
                .formatted(level, step[0], scenario, Entry.decode(entry)));
      }
    }
  }
}
