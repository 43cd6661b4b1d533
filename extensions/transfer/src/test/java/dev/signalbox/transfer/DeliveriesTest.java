package dev.signalbox.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.job.ListedFile;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.KnownFiles.Reads;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.spi.connection.FileScope;
import dev.signalbox.spi.connection.SelectedFile;
import dev.signalbox.spi.connection.Selection;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What happens to a partner's files between the listing and the archive. */
class DeliveriesTest {
  private static final ListedFile NO_TRIGGER = ListedFile.of("", "");

  @TempDir Path directory;
  @TempDir Path box;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, String> variables = new HashMap<>();
  private String root = "";
  private String settle = "0s";
  private boolean afterProgram;
  private long timeoutMs;

  private void put(String path, String content) throws IOException {
    Files.createDirectories(box.resolve(path).resolveSibling(""));
    Files.writeString(box.resolve(path), content);
  }

  private TaskContext context(String... settings) {
    Map<String, String> all = new TreeMap<>();
    for (int at = 0; at < settings.length; at += 2) {
      all.put(settings[at], settings[at + 1]);
    }
    variables.put(TaskContext.OUTPUTS_VARIABLE, directory.resolve("outputs").toString());
    return new TaskContext(
        all,
        List.of(new Connection("box", "directory", Map.of("url", box + root, "settle", settle))),
        directory,
        new PrintStream(log, true, UTF_8),
        Map.copyOf(variables));
  }

  private void move(String from, String... more) throws Exception {
    Stream<String> usual = Stream.of("from", from, "to", "box:done/", "move", "true");
    TaskProgram.run(
        "transfer", context(Stream.concat(usual, Stream.of(more)).toArray(String[]::new)));
  }

  private List<SelectedFile> select(String text, Consumer<String> lines) throws IOException {
    FileScope scope = context().files();
    try (var selection =
        new Selection(new FileScope(directory, scope.connections(), scope.known(), lines), false)) {
      return selection.require(text, true);
    }
  }

  /** The output {@code files} of a load. */
  private String load(String text) throws IOException {
    return select(text, _ -> {}).stream()
        .map(file -> file.listed().json())
        .collect(Collectors.joining(",", "[", "]"));
  }

  private void know(
      ListedFile trigger, List<String> loaded, List<String> patterns, boolean resumes) {
    variables.put(
        KnownFiles.VARIABLE,
        new KnownFiles(
                trigger,
                "box:*",
                false,
                new Reads(loaded, patterns),
                Reads.NONE,
                List.of(),
                List.of(),
                resumes,
                afterProgram,
                false,
                timeoutMs)
            .encode());
  }

  private Map<String, String> contents(String folder) throws IOException {
    Map<String, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(box.resolve(folder))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(box.resolve(folder).relativize(file).toString(), Files.readString(file));
      }
    }
    return all;
  }

  @Test
  void aListMovesItsVersionsAndLeavesAChangedFile() throws Exception {
    put("in/a.csv", "1");
    put("in/north/a.csv", "2");
    put("in/b.csv", "3");
    String files = load("box:in/**/*.csv");
    put("in/b.csv", "corrected");
    put("in/c.csv", "4");

    assertThatThrownBy(() -> move(files)).hasMessageContaining("in/b.csv has changed");
    assertThat(contents("done")).isEqualTo(Map.of("a.csv", "1", "north/a.csv", "2"));
    assertThat(contents("in")).isEqualTo(Map.of("b.csv", "corrected", "c.csv", "4"));
  }

  @Test
  void aPatternLeavesWhatAnEarlierLoadShouldHaveReadButHasNot() throws Exception {
    put("in/a.csv", "1");
    put("in/a.md5", "sum");
    know(NO_TRIGGER, List.of(load("box:in/*.csv")), List.of("box:in/*.csv"), false);
    put("in/b.csv", "2");

    move("box:in/");
    move("box:in/*.csv");

    assertThat(contents("done")).containsOnlyKeys("a.csv", "a.md5");
    assertThat(contents("in")).containsOnlyKeys("b.csv");
  }

  @ParameterizedTest
  @CsvSource({
    "box:in/*.csv, in/a.csv, 1",
    "box:in/a.csv, in/a.csv, 1",
    "box:in/*.csv, in/rejects.csv, 2"
  })
  void aMoveWarnsAndTakesWhatTheRunsOwnProgramMayHaveWritten(String from, String own, int moved)
      throws Exception {
    put("in/a.csv", "1");
    String files = load(from);
    afterProgram = true;
    know(NO_TRIGGER, List.of(files), from.contains("*") ? List.of(from) : List.of(), false);
    put(own, "masked");

    variables.put("SIGNALBOX_STRICT", "true");
    assertThatThrownBy(() -> move(from)).hasMessageContaining("strict");
    assertThat(contents("in")).hasSize(moved);
    variables.remove("SIGNALBOX_STRICT");
    Files.delete(directory.resolve("outputs"));
    move(from);

    assertThat(contents("done")).hasSize(moved).containsValue("masked");
    assertThat(directory.resolve("outputs")).content().containsOnlyOnce("file.unread");
  }

  @Test
  void aListMovesNoChangedFileEvenAfterAProgram() throws Exception {
    put("in/a.csv", "1");
    String files = load("box:in/*.csv");
    afterProgram = true;
    know(NO_TRIGGER, List.of(files), List.of("box:in/*.csv"), false);
    put("in/a.csv", "corrected");

    assertThatThrownBy(() -> move(files)).hasMessageContaining("has changed");
  }

  @Test
  @Timeout(30)
  void aWaitThatTheTimeoutHasNoRoomForEndsWithAWarning() throws Exception {
    settle = "1h";
    timeoutMs = 100;
    know(NO_TRIGGER, List.of(), List.of(), false);
    put("in/a.csv", "1");

    move("box:in/a.csv");

    assertThat(contents("done")).containsOnlyKeys("a.csv");
    assertThat(directory.resolve("outputs")).content().contains("file.unfinished");
  }

  @Test
  void aFileThatChangesIsNotAwaitedBeyondTheTimeout() throws Exception {
    settle = "1h";
    timeoutMs = 4_000;
    know(NO_TRIGGER, List.of(), List.of(), false);
    put("in/a.csv", "1");
    var writer = Executors.newSingleThreadScheduledExecutor();
    Path file = box.resolve("in/a.csv");
    var _ = writer.scheduleWithFixedDelay(() -> grow(file), 0, 10, TimeUnit.MILLISECONDS);
    try {
      assertThatThrownBy(() -> move("box:in/a.csv")).hasMessageContaining("keeps changing");
    } finally {
      writer.shutdownNow();
    }
  }

  private static void grow(Path file) {
    try {
      Files.writeString(file, "1", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theRunsFileMustExistEvenIfNoFilesAreAllowed() {
    know(ListedFile.of("box:in/a.csv", "seen:x"), List.of(), List.of(), false);

    assertThatThrownBy(() -> load("box:in/a.csv")).hasMessageContaining("does not exist");
  }

  @ParameterizedTest
  @CsvSource({
    "box:**/*.csv, true",
    "box:, true",
    "box:*, false",
    "box:in/, false",
    "box:*/*.tsv, false"
  })
  void anArchiveInsideThePatternIsAWarning(String pattern, boolean warns) throws Exception {
    put("in/a.csv", "1");
    String files = load("box:in/a.csv");
    know(NO_TRIGGER, List.of(files), List.of(pattern), false);

    move(files);

    assertThat(Files.readString(directory.resolve("outputs")).contains("file.rematched"))
        .isEqualTo(warns);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aMoveThatARetryNeedsWholeDeletesNothingUnlessAllIsCopied(boolean afterReplace)
      throws Exception {
    put("in/a.csv", "1");
    put("in/b.csv", "2");
    put("done/b.csv", "other");
    var known =
        new KnownFiles(
            NO_TRIGGER,
            "",
            false,
            Reads.NONE,
            Reads.NONE,
            List.of(),
            afterReplace ? List.of() : List.of(KnownFiles.WRITTEN),
            false,
            false,
            afterReplace,
            0);
    variables.put(KnownFiles.VARIABLE, known.encode());

    assertThatThrownBy(() -> move("box:in/", "if-exists", "fail")).hasMessageContaining("exists");
    assertThat(contents("in")).containsOnlyKeys("a.csv", "b.csv");
    Files.delete(box.resolve("done/b.csv"));
    move("box:in/", "if-exists", "fail");

    assertThat(directory.resolve("outputs")).content().contains("done/a.csv", "done/b.csv");
  }

  @Test
  void theNameOfTheRunsFileIsNoPattern() throws Exception {
    put("in/ab.csv", "1");
    know(ListedFile.of("box:in/a?.csv", "seen:x"), List.of(), List.of(), false);

    assertThatThrownBy(() -> move("box:in/a?.csv")).hasMessageContaining("in/a?.csv");
    assertThat(contents("in")).containsOnlyKeys("ab.csv");
  }

  @Test
  void onlyALaterAttemptAcceptsThatAFileIsAlreadyMoved() throws Exception {
    put("in/a.csv", "1");
    put("in/b.csv", "2");
    String files = load("box:in/*.csv");
    move("box:in/a.csv");

    assertThatThrownBy(() -> move(files)).hasMessageContaining("in/a.csv does not exist");
    know(NO_TRIGGER, List.of(), List.of(), true);
    move(files);
    Files.delete(box.resolve("done/b.csv"));
    assertThatThrownBy(() -> move(files)).hasMessageContaining("in/b.csv does not exist");
  }

  @Test
  void anExistingFileIsKeptRejectedOrReplacedWithAWarning() throws Exception {
    put("done/a.csv.gz", "old");
    put("in/a.csv.gz", "old");
    move("box:in/", "if-exists", "fail");
    put("in/a.csv.gz", "new");
    put("in/b.csv", "other");

    assertThatThrownBy(() -> move("box:in/", "if-exists", "fail")).hasMessageContaining("exists");
    assertThat(contents("done")).isEqualTo(Map.of("a.csv.gz", "old", "b.csv", "other"));
    move("box:in/", "if-exists", "keep-both");
    assertThat(contents("done").values()).containsExactlyInAnyOrder("old", "new", "other");
    assertThat(contents("done").keySet())
        .anyMatch(name -> name.matches("a\\.[\\w-]{11}\\.csv\\.gz"));
    put("in/b.csv", "asked");
    move("box:in/", "if-exists", "replace");
    assertThat(directory.resolve("outputs")).content().doesNotContain("file.replaced");
    put("in/b.csv", "third");
    variables.put("SIGNALBOX_STRICT", "true");
    assertThatThrownBy(() -> move("box:in/")).hasMessageContaining("strict");
    assertThat(contents("done")).containsEntry("b.csv", "asked");
    variables.clear();
    Files.delete(directory.resolve("outputs"));
    move("box:in/");
    assertThat(contents("done")).containsEntry("b.csv", "third");
    assertThat(directory.resolve("outputs")).content().contains("file.replaced");
  }

  @Test
  void concurrentMovesToOneNameKeepAllFiles() throws Exception {
    List<Callable<Boolean>> moves = new ArrayList<>();
    for (int shop = 0; shop < 16; shop++) {
      String path = "in/" + shop + "/sales.csv";
      put(path, path.repeat(20_000));
      TaskContext task =
          context(
              "from", "box:" + path, "to", "box:done/", "move", "true", "if-exists", "keep-both");
      moves.add(
          () -> {
            TaskProgram.run("transfer", task);
            return true;
          });
    }
    List<String> sent = List.copyOf(contents("in").values());

    try (var threads = Executors.newCachedThreadPool()) {
      for (var each : threads.invokeAll(moves)) {
        assertThat(each.get()).isTrue();
      }
    }
    assertThat(contents("done").values()).hasSize(16).containsAll(sent);
  }

  @Test
  void anUploadIsSelectedWhenItHasEnded() throws Exception {
    settle = "50ms";
    put("in/a.csv", "2,56");
    // The sender's clock is ahead, so the file is recent however slow this test is.
    Files.setLastModifiedTime(box.resolve("in/a.csv"), FileTime.fromMillis(1L << 42));

    List<SelectedFile> files =
        select(
            "box:in/*.csv",
            _ -> {
              try {
                put("in/a.csv", "2,5678");
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });

    assertThat(files).extracting(file -> file.item().size()).containsExactly(6L);
  }

  @Test
  void linksLeadToTheAddressesOfTheirFilesAndNotInCircles() throws Exception {
    put("in/2027/a.csv", "1");
    Files.createSymbolicLink(box.resolve("in/current"), Path.of("2027"));
    Files.createSymbolicLink(box.resolve("in/latest.csv"), Path.of("2027/a.csv"));
    Files.createSymbolicLink(box.resolve("in/2027/up"), Path.of(".."));

    assertThat(select("box:in/**/*.csv", _ -> {}))
        .extracting(SelectedFile::address)
        .hasSize(3)
        .containsOnly(box.toRealPath() + "/in/2027/a.csv");
  }

  @Test
  void anArchiveIsUnpackedWithinItsLimit() throws Exception {
    put("in/a.zip", "");
    try (var zip = new ZipOutputStream(Files.newOutputStream(box.resolve("in/a.zip")))) {
      for (String name : List.of("x/a.csv", "readme.txt")) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write("12345".getBytes(UTF_8));
      }
    }

    assertThatThrownBy(() -> move("box:in/", "unzip", "true", "expand-max", "9"))
        .hasMessageContaining("expand-max");
    assertThatThrownBy(() -> move("box:in/", "unzip", "true", "member", "*.tsv"))
        .hasMessageContaining("no member matches");
    move("box:in/", "unzip", "true", "expand-max", "5", "member", "*.csv");
    assertThat(contents("")).isEqualTo(Map.of("done/x/a.csv", "12345"));
  }

  /** Returns the files of the check's events, and stores its state. */
  private List<String> watch(String pattern, Map<String, String> state) throws Exception {
    Files.deleteIfExists(directory.resolve("outputs"));
    variables.put(WatchTask.ROOT_VARIABLE, state.getOrDefault("root", ""));
    TaskProgram.run(
        "watch-files",
        context("files", pattern, "event", "e", "seen", state.getOrDefault("seen", "")));
    for (String line : Files.readAllLines(directory.resolve("outputs"))) {
      String[] parts = line.split(":?=", 2);
      state.put(parts[0], line.contains(":=") ? TypedValue.ofJson(parts[1]).text() : parts[1]);
    }
    return TaskEvent.in(state).stream()
        .map(event -> event.fields().getOrDefault("file", ""))
        .toList();
  }

  @Test
  void afterAPauseFilesStartInTheOrderOfTheirArrival() throws Exception {
    long seed = Long.getLong("signalbox.seed", 1);
    List<String> arrived =
        new ArrayList<>(IntStream.range(0, 300).mapToObj(n -> "in/" + n + ".csv").toList());
    Collections.shuffle(arrived, new Random(seed));
    arrived.addAll(List.of("in/z.csv", "in/z-corrected.csv"));
    for (int at = 0; at < arrived.size(); at++) {
      put(arrived.get(at), "");
      Files.setLastModifiedTime(
          box.resolve(arrived.get(at)), FileTime.fromMillis(Math.min(at, 300)));
    }
    Map<String, String> state = new HashMap<>();
    List<String> started = new ArrayList<>();

    do {
      started.addAll(watch("box:in/*", state));
    } while ("false".equals(state.get("ready")));

    assertThat(started).as("seed " + seed).isEqualTo(arrived.stream().map("box:"::concat).toList());
  }

  /** Each word is what one check finds under a name: a version, or no file. */
  @ParameterizedTest
  @CsvSource({
    "1 2 1 1 2 1, 1 2 1 2 1, false",
    "1 - 2 - 1 - 1, 1 2 1, true",
    "1 - 1 1, 1, true",
    "1 1 2 - 3, 1 2 3, false"
  })
  void aVersionStartsARunUnlessItWasTheLastOfItsName(String found, String started, boolean warns)
      throws Exception {
    Map<String, String> state = new HashMap<>();
    Map<String, String> versionsByEventId = new LinkedHashMap<>();
    for (String version : found.split(" ", -1)) {
      Files.deleteIfExists(box.resolve("a.csv"));
      if (!version.equals("-")) {
        put("a.csv", version);
        Files.setLastModifiedTime(
            box.resolve("a.csv"), FileTime.fromMillis(Long.parseLong(version)));
      }
      // The first result is lost after its events, as when one of several runs cannot start.
      for (Map<String, String> each : List.of(new HashMap<>(state), state)) {
        watch("box:*.csv", each);
        TaskEvent.in(each).forEach(event -> versionsByEventId.put(event.id(), version));
      }
    }

    assertThat(String.join(" ", versionsByEventId.values())).isEqualTo(started);
    assertThat(state.containsKey("signalbox_warning")).isEqualTo(warns);
  }

  @Test
  void filesStaySeenWhenTheConnectionGetsAnotherRoot() throws Exception {
    Map<String, String> state = new HashMap<>();
    put("in/a.csv", "1");
    assertThat(watch("box:in/*.csv", state)).containsExactly("box:in/a.csv");

    root = "/in";
    put("in/b.csv", "2");
    assertThat(watch("box:*.csv", state)).containsExactly("box:b.csv");
    root = "";
    assertThat(watch("box:in/*.csv", state)).isEmpty();
  }
}
