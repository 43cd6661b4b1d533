package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.KnownFiles.Reads;
import dev.signalbox.spi.connection.DirectoryStore;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Merges with {@code time-column}. */
@Tag("slow")
class NewestFileTest {
  /** The files' times cross the hour that New York has twice. */
  private static final long START_MS = Instant.parse("2026-11-01T05:00:00Z").toEpochMilli();

  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() {
    copies = new Copies(dir);
    copies.format = LoadSettings.of("TIME_COLUMN=sent");
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private void deliver(String name, String rows, long timeMs) throws Exception {
    deliver(name, "id,v", rows, timeMs);
  }

  private void deliver(String name, String header, String rows, long timeMs) throws Exception {
    Files.createDirectories(dir.resolve(name).getParent());
    Files.writeString(dir.resolve(name), header + "\n" + rows);
    Files.setLastModifiedTime(dir.resolve(name), FileTime.fromMillis(timeMs));
  }

  private void merge(String pattern, String url) throws Exception {
    copies.copy(MEMORY, "", new CopySpec(pattern, url, "t", Mode.MERGE, List.of("id"), "", true));
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.class)
  void theNewestFileWinsInEveryOrderOfDelivery(TestDatabase database) throws Exception {
    String url = new OwnDriver(database, dir, "America/New_York").url;
    Random random = new Random(Long.getLong("signalbox.seed", 115));
    for (int round = 0; round < 3; round++) {
      copies.sql(url, "drop table if exists t");
      List<Integer> versions = new ArrayList<>(IntStream.range(0, 12).boxed().toList());
      Collections.shuffle(versions, random);
      Map<Integer, Integer> newest = new TreeMap<>();
      for (int batch = 0; !versions.isEmpty(); batch++) {
        String directory = round + "-" + batch + "/";
        for (int file = random.nextInt(4); file >= 0 && !versions.isEmpty(); file--) {
          int version = versions.removeLast();
          StringBuilder rows = new StringBuilder();
          for (int id : random.ints(3, 0, 6).distinct().toArray()) {
            rows.append(id).append(',').append(version).append('\n');
            newest.merge(id, version, Math::max);
          }
          // Pairs of versions are one millisecond apart.
          long timeMs = START_MS + (version / 2) * 1_500_000L + version % 2;
          deliver(directory + file + ".csv", rows.toString(), timeMs);
        }
        merge(directory, url);
        assertThat(copies.sql(url, "select id, v from t order by id"))
            .isEqualTo(
                newest.entrySet().stream()
                    .map(row -> "[" + row.getKey() + "," + row.getValue() + "]")
                    .toList());
      }
    }

    copies.sql(url, "delete from t; insert into t (id, v) values (1, 0)");
    deliver("last/a.csv", "1,1\n2,1\n", START_MS);
    deliver("last/b.csv", "2,2\n", START_MS + 1);
    merge("last/", url);
    assertThat(copies.log()).contains("a newer file has a row: 1.");
    deliver("same/a.csv", "2,3\n", START_MS + 1);
    merge("same/", url);
    assertThat(copies.sql(url, "select v from t order by id")).containsExactly("[1]", "[3]");
    deliver("same/a (1).csv", "2,3\n", START_MS + 1);
    merge("same/", url);
    deliver("same/b.csv", "2,4\n", START_MS + 1);
    assertThatThrownBy(() -> merge("same/", url)).hasMessageContaining("occurs twice");
    assertThat(copies.log()).contains("and same/b.csv have the same time");
  }

  /**
   * The nights of a story, and whether the last one warns. {@code a5} is the file with the content
   * {@code a} and the time 5. All have one key, except {@code z}.
   */
  private static final List<String> STORIES =
      List.of(
          "MERGE a5 | b4 | true",
          "MERGE a5 | a5 b4 | true",
          "MERGE a5 | z4 | false",
          "MERGE a4 b5 | a4 b5 | false",
          "MERGE a4 | b5 | a4 b5 c6 | false",
          "MERGE a4 | b5 | a6 | true",
          "MERGE a4 b5 | a6 b5 | true",
          "MERGE a4 | b5 | a6 b7 | false",
          "MERGE a4 | b5 | b6 | b7 | false",
          "MERGE a4 | z5 | a6 | false",
          "MERGE a4 | b5 | a6 z6 | true",
          "MERGE a4 | z5 | a6 z6 | false",
          "REPLACE a5 | b4 | true",
          "REPLACE a5 | a5 | false",
          "REPLACE a4 z5 | a4 z5 | false",
          "REPLACE a4 | b5 | false",
          "WINDOW a5 | b4 | true",
          "WINDOW a4 | b5 | false");

  @ParameterizedTest
  @EnumSource(TestDatabase.class)
  void aFileOutOfOrderIsAWarning(TestDatabase database) throws Exception {
    String url = new OwnDriver(database, dir, "America/New_York").url;
    copies.params = Map.of("window_start", "2026-01-01", "window_end", "2026-01-02");
    copies.known =
        new KnownFiles(
            ListedFile.of("", ""),
            "",
            true,
            Reads.NONE,
            Reads.NONE,
            List.of(),
            List.of(),
            false,
            false,
            false,
            0);
    List<String> wrong = new ArrayList<>();
    for (String story : STORIES) {
      copies.sql(url, "drop table if exists t");
      Mode mode = Mode.valueOf(story.split(" ", 2)[0]);
      List<String> nights = List.of(story.split(" ", 2)[1].split(" \\| ", -1));
      for (String night : nights.subList(0, nights.size() - 1)) {
        String folder = UUID.randomUUID() + "/";
        for (String file : night.split(" ", -1)) {
          String row = (file.startsWith("z") ? "2" : "1") + ",2026-01-01," + file.charAt(0) + "\n";
          deliver(folder + file + ".csv", "id,day,v", row, START_MS + file.charAt(1) * 60_001L);
        }
        List<String> keys = mode == Mode.MERGE ? List.of("id") : List.of();
        String column = mode == Mode.WINDOW ? "day" : "";
        copies.copy(
            MEMORY,
            "",
            new CopySpec(folder, url, "t", mode, keys, "", true, column, Replication.NONE));
      }
      if (copies.log().contains("Warning") != Boolean.parseBoolean(nights.getLast())) {
        wrong.add(story + ": " + copies.log());
      }
    }

    assertThat(wrong).isEmpty();
  }

  /** Each file starts a run. {@code s_2026-12-02@5} is a name and a time. */
  @ParameterizedTest
  @EnumSource(TestDatabase.class)
  void aLateSnapshotIsAWarning(TestDatabase database) throws Exception {
    String url = new OwnDriver(database, dir, "America/New_York").url;
    copies.format = LoadSettings.of("v2");
    for (String story :
        List.of(
            "s_2026-12-02@5 s_2026-12-01@4 true",
            "s_20261202@5 s_20261201@6 true",
            "s_7@5 s_6@4 true",
            "s_2026-12-01@5 s_2026-12-02@4 false",
            "s_2026-12-01@5 s_2026-12-01@6 s_2026-12-01@6 false",
            "s_9@4 s_10@5 false",
            "north_2026-12-02@5 south_2026-12-01@4 false")) {
      copies.sql(url, "drop table if exists t");
      List<String> words = List.of(story.split(" ", -1));
      for (String file : words.subList(0, words.size() - 1)) {
        String name = file.replaceFirst("@.*", ".csv");
        deliver(name, "1,1\n", START_MS + file.charAt(file.length() - 1) * 60_000L);
        String version =
            new DirectoryStore(dir, OptionalLong.empty(), false)
                .stat(name)
                .orElseThrow()
                .listedVersion();
        copies.known = KnownFiles.in(Map.of(), Map.of("file", name, "file_version", version), "");
        copies.load(name, url, "t", Mode.REPLACE);
      }
      assertThat(copies.warnings()).as(story).hasSize(story.endsWith("true") ? 1 : 0);
    }
  }

  @Test
  void aDropInDriverRejectsTheMergeButTakesAnEmptyDay() throws Exception {
    copies.drivers = RecordingDriver.install(dir).toString();
    String url = "jdbc:other:" + dir.resolve("db");
    deliver("in/a.csv", "1,1\n", START_MS);
    assertThatThrownBy(() -> merge("in/", url)).hasMessageContaining("\"time-column\" is not");

    CopySpec replace = new CopySpec("in/", url, "t", Mode.REPLACE, List.of(), "", false);
    copies.copy(MEMORY, "", replace);
    Files.writeString(dir.resolve("in/a.csv"), "");
    copies.format = LoadSettings.of("TIME_COLUMN=sent ALLOW_EMPTY=true");
    copies.copy(MEMORY, "", replace);
    assertThat(copies.log()).contains("has no content").doesNotContain("Created the table again");
  }
}
