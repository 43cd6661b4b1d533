package dev.signalbox.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.text.TextPatches;
import dev.signalbox.spi.connection.FileStore.Item;
import dev.signalbox.spi.connection.OpenLocation;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferTest {
  @TempDir Path directory;
  @TempDir Path box;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  @BeforeEach
  void fill() throws IOException {
    for (String name : List.of("in/a.csv", "in/b?.csv", "in/bb.csv", "in/.c.csv", "in/sub/d.csv")) {
      Files.createDirectories(box.resolve(name).getParent());
      Files.writeString(box.resolve(name), name);
    }
  }

  private TaskContext context(Map<String, String> settings) {
    return new TaskContext(
        settings,
        List.of(new Connection("box", "directory", Map.of("url", box.toString(), "settle", "0s"))),
        directory,
        new PrintStream(log, true, StandardCharsets.UTF_8),
        Map.of(TaskContext.OUTPUTS_VARIABLE, directory.resolve("outputs").toString()));
  }

  private static List<String> files(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(Files::isRegularFile)
          .map(file -> root.relativize(file).toString())
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "in/*, a.csv b?.csv bb.csv",
    "in/b?.csv, b?.csv",
    "in/**/?.csv, a.csv sub/d.csv",
    "*/sub/d.csv, in/sub/d.csv",
    "in/, .c.csv a.csv b?.csv bb.csv sub/d.csv"
  })
  void aMoveTakesExactlyTheMatches(String pattern, String moved) throws Exception {
    TaskProgram.run(
        "transfer", context(Map.of("from", "box:" + pattern, "to", "box:out/", "move", "true")));

    assertThat(String.join(" ", files(box.resolve("out")))).isEqualTo(moved);
    assertThat(files(box)).hasSize(5);
  }

  @ParameterizedTest
  @CsvSource({
    "box:in/*.csv, box:in/, both read and written",
    "box:in/*.csv, box:one.csv, must be a directory",
    "box:in/a.csv, box:../a.csv, must not contain",
    "box:in/a.csv, s3://b/a.csv, is a URL",
    "box:in/a.csv, here/, would lose",
    "box:no*, box:out/, no file matches",
    "bin:a, box:out/, no connection",
    "box:in/a.csv, box:in/sub, is a directory"
  })
  void aRejectedMoveChangesNothing(String from, String to, String message) throws IOException {
    List<String> before = files(box);

    assertThatThrownBy(
            () ->
                TaskProgram.run(
                    "transfer", context(Map.of("from", from, "to", to, "move", "true"))))
        .hasMessageContaining(message);
    assertThat(files(box)).isEqualTo(before);
  }

  @Test
  void aFileThatGrowsWhileItIsReadIsNotWritten() throws IOException {
    try (OpenLocation from = context(Map.of()).source("box:in/a.csv");
        InputStream content = from.read(from.find(_ -> {}).getFirst())) {
      Files.writeString(box.resolve("in/a.csv"), "more", StandardOpenOption.APPEND);

      assertThatThrownBy(() -> from.write("out/a.csv", content, -1, true))
          .hasMessageContaining("has changed");
      assertThat(box.resolve("out")).isEmptyDirectory();
    }
  }

  /**
   * Uploads take several checks, have old times, and replace earlier files. Some results are lost.
   */
  @Test
  void eachFinishedUploadIsReportedOnce() throws IOException {
    long seed = Long.getLong("signalbox.seed", 1);
    Random random = new Random(seed);
    Map<String, Item> present = new TreeMap<>();
    List<Item> uploads = new ArrayList<>();
    List<Item> reported = new ArrayList<>();
    String stored = "";
    for (int check = 0; check < 400; check++) {
      boolean busy = check < 380;
      present.replaceAll(
          (name, file) -> new Item(name, Math.min(3, file.size() + 1), file.version()));
      String name = "f" + random.nextInt(100);
      if (busy && (!present.containsKey(name) || reported.contains(present.get(name)))) {
        present.put(name, new Item(name, random.nextInt(4), "time " + -check));
        uploads.add(new Item(name, 3, "time " + -check));
      }
      SeenFiles seen = new SeenFiles(stored);
      boolean unmounted = busy && random.nextInt(20) == 0;
      List<Item> sent =
          seen
              .update(
                  unmounted ? List.of() : List.copyOf(present.values()), check * 30_000L, 30_000)
              .stream()
              .limit(3)
              .toList();
      sent.forEach(seen::reported);
      if (!busy || random.nextInt(4) > 0) {
        reported.addAll(sent);
        stored = seen.stored();
      }
    }

    assertThat(reported).as("seed " + seed).containsExactlyInAnyOrderElementsOf(uploads);
  }

  /** Files arrive, change, leave and come back beside 5,000 others, and some results are lost. */
  @Test
  void patchedListsReportWhatAPlainSetDoesAndStoreLittle() throws IOException {
    long seed = Long.getLong("signalbox.seed", 1);
    Random random = new Random(seed);
    List<Item> present = new ArrayList<>();
    IntStream.range(0, 5_000).forEach(n -> present.add(new Item("old" + n, 1, "0")));
    List<Item> removed = new ArrayList<>();
    Set<Item> reference = new HashSet<>(present);
    // The form of release 0.6.0.
    List<String> parts =
        List.of(present.stream().map(Item::id).sorted().collect(Collectors.joining(",", "1,", "")));
    long storedChars = 0;
    int checks = 200;
    for (int check = 1; check <= checks; check++) {
      int at = random.nextInt(present.size());
      switch (random.nextInt(removed.isEmpty() ? 3 : 4)) {
        case 0 -> present.add(new Item("new" + check, 1, "0"));
        case 1 -> present.set(at, new Item(present.get(at).path(), 2, "time " + check));
        case 2 -> removed.add(present.remove(at));
        default -> present.add(removed.removeFirst());
      }
      SeenFiles seen = new SeenFiles(TextPatches.apply(parts));
      List<Item> sent = seen.update(present, check * 30_000L, 0);
      assertThat(sent)
          .as("seed " + seed)
          .isEqualTo(present.stream().filter(file -> !reference.contains(file)).toList());
      sent.forEach(seen::reported);
      List<String> next = TextPatches.update(parts, seen.stored());
      storedChars += parts.contains(next.getLast()) ? 0 : next.getLast().length();
      if (random.nextInt(4) > 0) {
        reference.addAll(sent);
        parts = next;
      }
    }

    assertThat(storedChars / checks).as("of a list with 60,000").isLessThan(1_500);
  }

  @ParameterizedTest
  @CsvSource({"*.csv, true, scan.pdf", "*.csv, false, ''", "*.*, true, ''", "*.tsv, false, a.csv"})
  void membersThatAreDeletedUnreadOrAllSkippedAreAWarning(String member, String move, String named)
      throws Exception {
    try (var zip = new ZipOutputStream(Files.newOutputStream(box.resolve("a.zip")))) {
      for (String name : List.of("a.csv", "scan.pdf", "~$a.xlsx")) {
        zip.putNextEntry(new ZipEntry(name));
      }
    }
    var settings = new TreeMap<>(Map.of("from", "box:*.zip", "to", "box:out/", "unzip", "true"));
    settings.putAll(Map.of("member", member, "move", move, "allow-empty", "true"));

    TaskProgram.run("transfer", context(settings));

    assertThat(Files.readAllLines(directory.resolve("outputs")))
        .filteredOn(line -> line.contains("file.skipped-members"))
        .hasSize(named.isEmpty() ? 0 : 1)
        .allMatch(line -> line.contains(named));
    assertThat(box.resolve("out/~$a.xlsx")).doesNotExist();
  }

  /** In a bucket, in//a.csv and in/a.csv are two files. */
  @Test
  void aListedVersionKeepsTheSpellingOfItsPath() throws Exception {
    try (OpenLocation in = context(Map.of()).source("box:in/")) {
      String version = in.stat("in//a.csv").orElseThrow().listedVersion();
      String list = "[" + new ListedFile("box:in//a.csv", "/a.csv", version).json() + "]";
      TaskProgram.run("transfer", context(Map.of("from", list, "to", "box:out/", "move", "true")));
    }

    assertThat(log.toString(StandardCharsets.UTF_8))
        .contains("to box:out/a.csv", "Deleted box:in//a.csv");
  }

  @Test
  void anUnfinishedUploadIsNotMoved() throws Exception {
    Path part = Files.createFile(box.resolve("in/e.csv.filepart"));
    TaskProgram.run(
        "transfer", context(Map.of("from", "box:in/*", "to", "box:out/", "move", "true")));

    assertThat(part).exists();
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("e.csv.filepart");
  }

  @Test
  void aFileWhoseNameIsNotUtf8FailsTheTransfer() throws Exception {
    var create = new ProcessBuilder("sh", "-c", "echo x >\"$(printf 'in/caf\\351.csv')\"");
    assertThat(create.directory(box.toFile()).start().waitFor()).isZero();

    assertThatThrownBy(
            () ->
                TaskProgram.run(
                    "transfer", context(Map.of("from", "box:in/*.csv", "to", "box:out/"))))
        .hasMessageContaining("is not UTF-8");
  }
}
