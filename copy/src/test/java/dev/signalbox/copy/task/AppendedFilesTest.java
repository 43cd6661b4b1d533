package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.TestDatabase;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Appends with {@code once}. */
@Tag("slow")
class AppendedFilesTest {
  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() throws Exception {
    copies = new Copies(dir);
    copies.format = LoadSettings.of("ONCE=true");
    Files.createDirectory(dir.resolve("in"));
  }

  @AfterEach
  void close() {
    copies.close();
  }

  @ParameterizedTest
  @EnumSource(TestDatabase.class)
  void eachVersionIsAppendedOnce(TestDatabase database) throws Exception {
    play(new OwnDriver(database, dir, "America/New_York").url);
  }

  @Test
  void alsoThroughADropInDriver() throws Exception {
    copies.drivers = RecordingDriver.install(dir).toString();
    play("jdbc:other:" + dir.resolve("db"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "grown                 | 1 2     | a.csv | 1 2 3 4 5 6 | true",
        "corrected             | 1 2 3   | a.csv | 1 7 3       | true",
        "corrected at the top  | 1 2 3   | a.csv | 7 2 3       | true",
        "renamed               | 1 2     | b.csv | 1 2         | true",
        "renamed correction    | 1 2 3 4 | b.csv | 1 2 3 9     | true",
        "renamed, new top      | 1 2 3 4 | b.csv | 8 9 2 3 4   | true",
        "renamed and grown     | 1 2     | b.csv | 1 2 3 4 5   | true",
        "next day, some alike  | 1 2 3 4 5 | b.csv | 1 2 6 7 8 | false",
        "rows without identity | 1 2 1   | b.csv | 2 1 2 2     | false",
        "next day, same name   | 1 2 3   | a.csv | 4 5 6 7     | false",
        "one row in common     | 1 2 3   | a.csv | 3 5 6       | false",
        "after an empty day    | ''      | a.csv | 1           | false",
        "two empty days        | ''      | b.csv | ''          | false",
        "sent again            | 1 2     | a.csv | 1 2         | false"
      })
  void doubledRowsAreAWarning(String story, String first, String name, String second, boolean warns)
      throws Exception {
    String url = "duckdb:" + dir.resolve("db.duckdb");
    Files.writeString(dir.resolve("in/other.csv"), "n\n0\n");
    Files.writeString(dir.resolve("in/a.csv"), ("n " + first).replace(' ', '\n'));
    copies.load("in/*.csv", url, "t", Mode.APPEND);
    assertThat(copies.log()).doesNotContain("Warning");

    Files.writeString(dir.resolve("in/" + name), ("n " + second).replace(' ', '\n'));
    copies.load("in/*.csv", url, "t", Mode.APPEND);

    assertThat(copies.log().contains("Warning")).as(story).isEqualTo(warns);
  }

  @Test
  void aRenamedCorrectionBesideItsOriginalIsAWarning() throws Exception {
    Files.writeString(dir.resolve("in/a.csv"), "n\n1\n2\n3\n");
    Files.writeString(dir.resolve("in/a_v2.csv"), "n\n1\n2\n4\n");

    copies.load("in/*.csv", "duckdb:" + dir.resolve("db.duckdb"), "t", Mode.APPEND);

    assertThat(copies.log()).contains("Warning");
  }

  @ParameterizedTest
  @CsvSource({"a.csv, a.csv.gz", "a.csv.gz, a.csv", "a.csv.gz, a.csv.gz", "a.csv a.csv.gz, a.csv"})
  void compressionMakesNoNewFile(String firstDay, String secondDay) throws Exception {
    String url = "duckdb:" + dir.resolve("db.duckdb");
    byte time = 0;
    for (String day : List.of(firstDay, secondDay)) {
      for (String name : day.split(" ", -1)) {
        var bytes = new ByteArrayOutputStream();
        try (OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(bytes) : bytes) {
          out.write("n\n1\n2\n".getBytes(StandardCharsets.UTF_8));
        }
        byte[] content = bytes.toByteArray();
        if (name.endsWith(".gz")) {
          // The header has the time of the compressed file.
          content[4] = ++time;
        }
        Files.write(dir.resolve("in/" + name), content);
      }

      copies.load("in/*.csv*", url, "t", Mode.APPEND);

      assertThat(copies.log()).doesNotContain("Warning");
      assertThat(copies.sql(url, "select n from t order by n")).containsExactly("[1]", "[2]");
      Files.deleteIfExists(dir.resolve("in/a.csv"));
      Files.deleteIfExists(dir.resolve("in/a.csv.gz"));
    }
  }

  /** No file is ever archived. Files are added, rewritten and sent again, and loads are retried. */
  private void play(String url) throws Exception {
    long seed = Long.getLong("signalbox.seed", 1);
    Random random = new Random(seed);
    CopySpec spec = new CopySpec("in/*.csv", url, "t", Mode.APPEND, List.of(), "", true);
    Set<Integer> expected = new TreeSet<>();
    int[] present = new int[4];
    for (int day = 0; day < 14; day++) {
      String id = UUID.randomUUID().toString();
      deliver(random, present);
      if (day == 9) {
        copies.sql(url, "delete from t");
        expected.clear();
      }
      copies.copy(MEMORY, "", spec, id, Map.of());
      List<Integer> before = new ArrayList<>();
      for (int row : present) {
        before.add(row);
      }
      boolean appended = expected.addAll(before.stream().filter(row -> row > 0).toList());
      if (appended && day % 3 == 0) {
        // The attempt is lost after its commit, and its retry also finds a new file.
        deliver(random, present);
        copies.copy(MEMORY, "", spec, id, Map.of());
      }
      assertThat(copies.sql(url, "select n from t order by n"))
          .as("seed %d, day %d", seed, day)
          .isEqualTo(expected.stream().map(row -> "[" + row + "]").toList());
    }
  }

  private void deliver(Random random, int[] present) throws Exception {
    int file = random.nextInt(present.length);
    present[file] = 100 * (file + 1) + random.nextInt(3);
    Files.writeString(dir.resolve("in/" + file + ".csv"), "n\n" + present[file] + "\n");
  }
}
