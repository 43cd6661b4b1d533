package dev.signalbox.core.state;

import static dev.signalbox.core.state.DiskFormatSamples.commands;
import static dev.signalbox.core.state.DiskFormatSamples.samples;
import static dev.signalbox.core.state.DiskFormatSamples.story;
import static dev.signalbox.core.state.DiskFormatSamples.withoutBackfills;
import static dev.signalbox.core.state.DiskFormatSamples.withoutJobs;
import static dev.signalbox.core.state.DiskFormatSamples.withoutValues;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The bytes on disk, as a golden file: what an earlier version wrote must stay readable. {@code
 * -Dsignalbox.golden=write} writes it anew.
 */
class DiskFormatTest {
  private static final Path GOLDEN_FILE =
      Path.of("src/test/resources/dev/signalbox/core/state/disk-format.txt");

  private static Map<String, String> golden() throws IOException {
    return Files.readString(GOLDEN_FILE)
        .lines()
        .map(line -> line.split(" = ", 2))
        .collect(Collectors.toMap(p -> p[0], p -> p[1], (a, b) -> a, LinkedHashMap::new));
  }

  @Test
  void theBytesAreThoseOfTheGoldenFile() throws IOException {
    HexFormat hex = HexFormat.of();
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      String text =
          samples().entrySet().stream()
              .map(e -> e.getKey() + " = " + hex.formatHex(e.getValue()) + "\n")
              .collect(Collectors.joining());
      Files.writeString(GOLDEN_FILE, text);
    }
    Map<String, String> golden = golden();
    samples()
        .forEach(
            (name, bytes) -> assertThat(hex.formatHex(bytes)).as(name).isEqualTo(golden.get(name)));
    assertThat(golden).hasSameSizeAs(samples());
  }

  /** In the old format, each data interval ends at its scheduled time. */
  @Test
  void ticksWithoutTheEndOfTheirIntervalAreRead() {
    String entry = "0180d095ffbc310110076e696768746c7905090180d095ffbc318080babbc82ea038";
    Tick tick = new Tick(1_700_000_000_000L, 1_600_000_000_000L, 1_700_000_000_000L, 3_600);
    assertThat(Entry.decode(HexFormat.of().parseHex(entry)).commands())
        .containsExactly(new ScheduleCommand.PlanTicks("nightly", 5, List.of(tick), 9));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void aStateOfAnEarlierVersionCanBeRead(int version) throws IOException {
    Path file = GOLDEN_FILE.resolveSibling("state-version-" + version + ".txt");
    State state = StateBytes.read(HexFormat.of().parseHex(Files.readString(file).strip()));
    Story then =
        switch (version) {
          case 1, 2 -> withoutJobs();
          case 3 -> withoutBackfills();
          case 4, 5 -> withoutValues();
          default -> story();
        };
    assertThat(StateBytes.of(state)).isEqualTo(StateBytes.of(then.state));
  }

  @Test
  void theBytesOfTheGoldenFileCanBeRead() throws IOException {
    Map<String, String> golden = golden();
    commands()
        .forEach(
            (name, command) -> {
              byte[] bytes = HexFormat.of().parseHex(golden.getOrDefault("entry " + name, ""));
              assertThat(Entry.decode(bytes).commands()).containsExactly(command);
            });
    Story story = story();
    byte[] run = HexFormat.of().parseHex(golden.getOrDefault("run", ""));
    assertThat(RunCodec.decode(run)).isEqualTo(story.run(new RunId(1)));
    State state = StateBytes.read(HexFormat.of().parseHex(golden.getOrDefault("state", "")));
    assertThat(StateBytes.of(state)).isEqualTo(StateBytes.of(story.state));
    State labelled =
        StateBytes.read(HexFormat.of().parseHex(golden.getOrDefault("state with labels", "")));
    assertThat(
            labelled.registered(
                new QueueCommand.RegisterWorker(new WorkerId("w2"), 3, List.of("gpu"))))
        .isTrue();
  }

  /**
   * The bytes {@code 0101} encode the two boolean options of {@code Action.Sql}. Duplicate requests
   * are detected by a hash of the encoding, so these bytes must never change.
   */
  @Test
  void sqlOptionsKeepTheBytesOfTheFirstRelease() {
    String entry =
        "0180d095ffbc310101016a000764656661756c7400010373716c00050873656c65637420310764656661756c"
            + "74057573652073010100000000904e0000000000";
    TaskSpec task = TaskSpec.of("sql", new Action.Sql("select 1", "default", "use s", true, true));
    Entry read = Entry.decode(HexFormat.of().parseHex(entry));
    assertThat(read.commands())
        .containsExactly(new RunCommand.SubmitRun(Submission.of(JobSpec.of("j", task))));
    assertThat(HexFormat.of().formatHex(read.encode())).isEqualTo(entry);
  }
}
