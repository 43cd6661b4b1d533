package dev.signalbox.worker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.files.SharedDirectory;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.files.BlobPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes files through workspaces, as the tasks of a run do. */
class WorkspaceTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  @TempDir Path temp;

  private final MemoryBlobs blobs = new MemoryBlobs();
  private final List<Artifact> stored = new ArrayList<>();
  private int attempts;

  private static final class MemoryBlobs implements BlobPort {
    private final Map<Blob, ByteArrayOutputStream> contents = new HashMap<>();

    @Override
    public Progress write(Blob blob, Progress at, byte[] data) {
      ByteArrayOutputStream content =
          contents.computeIfAbsent(blob, _ -> new ByteArrayOutputStream());
      if (at.offset() == content.size()) {
        content.writeBytes(data);
      }
      return new Progress("n1", content.size(), content.size() == blob.bytes());
    }

    @Override
    public byte[] read(Blob blob, long offset, int bytesMax) {
      byte[] all = Objects.requireNonNull(contents.get(blob)).toByteArray();
      return Arrays.copyOfRange(all, (int) offset, (int) Math.min(all.length, offset + bytesMax));
    }
  }

  private interface Work {
    void in(Path directory) throws IOException;
  }

  /** Stages, runs and collects one attempt. Returns what the task saw. */
  private Map<String, String> run(
      TaskSpec task, FilePlan plan, Map<String, byte[]> assets, Work work) throws Exception {
    var workspace =
        new Workspace(
            temp.resolve("attempt-" + attempts++),
            new Transfer(task, Optional.empty(), plan, false),
            blobs);
    var order =
        new AttemptOrder(
            new AttemptKey(new RunId(1), task.name(), 1, 1), "job", task, Map.of(), temp);
    Path directory = Path.of(workspace.stage(order.withFiles(assets, Map.of())).task().workdir());
    Map<String, String> seen = contents(directory);
    work.in(directory);
    Collected collected = workspace.collect(Map.of());
    if (!collected.problem().isEmpty()) {
      throw new IOException(collected.problem());
    }
    collected
        .archive()
        .ifPresent(archive -> stored.add(new Artifact(task.name(), stored.size() + 1, archive)));
    return seen;
  }

  private Map<String, String> run(TaskSpec task, Set<String> upstream, Work work) throws Exception {
    return run(
        task, plan(upstream, !task.workdir().isEmpty(), SharedDirectory.NONE), Map.of(), work);
  }

  private FilePlan plan(Set<String> upstream, boolean inPlace, SharedDirectory shared) {
    List<Artifact> inputs = stored.stream().filter(each -> upstream.contains(each.task())).toList();
    return new FilePlan(
        inputs, inPlace, inputs.stream().map(Artifact::task).toList(), List.of(), shared);
  }

  private static TaskSpec task(String name, String... artifacts) {
    return TaskSpec.of(name, new Action.Script("true"))
        .withFiles(FileSpec.NONE.withArtifacts(List.of(artifacts)));
  }

  private static Map<String, String> contents(Path directory) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(
            directory.relativize(file).toString(),
            Files.readString(file) + (Files.isExecutable(file) ? " +x" : ""));
      }
    }
    return contents;
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      try (Stream<Path> all = Files.walk(path)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }

  /** Writes, deletes or makes executable a path, or turns it from a file into a directory. */
  private static Work edit(Random random, String name, String text) {
    int kind = random.nextInt(5);
    return directory -> {
      Path path = directory.resolve(name);
      if (kind == 0 && Files.isRegularFile(path)) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        return;
      }
      delete(path);
      write(directory.resolve("d/present"), "");
      if (kind > 1) {
        write(kind == 2 ? path.resolve("sub/part") : path, text);
      }
    };
  }

  /** The expected files come from running the upstream tasks in order in one directory. */
  @Test
  @Tag("slow")
  @Tag("exhaustive")
  void aTaskReceivesWhatItsUpstreamTasksWouldHaveLeftInOneDirectory() throws Exception {
    compareWithOneDirectory(40);
  }

  @Test
  void aTaskReceivesWhatItsUpstreamTasksWouldHaveLeftInOneDirectoryInASample() throws Exception {
    compareWithOneDirectory(5);
  }

  private void compareWithOneDirectory(int seeds) throws Exception {
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      Random random = new Random(seed);
      stored.clear();
      Map<String, Work> works = new LinkedHashMap<>();
      Map<String, Set<String>> upstreams = new TreeMap<>();
      Map<String, String> lastWriters = new TreeMap<>();
      for (int i = 0; i < 10; i++) {
        String name = "t" + i;
        String path = "d/" + random.nextInt(3);
        // Tasks that change the same path are ordered; all others may be parallel.
        Set<String> upstream = new TreeSet<>();
        for (String other : works.keySet()) {
          if (random.nextInt(4) == 0 || other.equals(lastWriters.get(path))) {
            upstream.add(other);
            upstream.addAll(upstreams.get(other));
          }
        }
        Path reference = Files.createDirectories(temp.resolve("reference-" + seed + name));
        for (String other : works.keySet().stream().filter(upstream::contains).toList()) {
          Objects.requireNonNull(works.get(other)).in(reference);
        }
        works.put(name, edit(random, path, name));
        upstreams.put(name, upstream);
        lastWriters.put(path, name);
        assertThat(run(task(name, "d"), upstream, works.get(name)))
            .as("seed %d, task %s", seed, name)
            .isEqualTo(contents(reference));
      }
    }
  }

  @Test
  void aDeletedDirectoryStaysDeleted() throws Exception {
    run(task("make", "tmp"), Set.of(), in -> write(in.resolve("tmp/sub/part"), ""));
    run(task("clean"), Set.of("make"), in -> delete(in.resolve("tmp")));
    run(task("next"), Set.of("make", "clean"), in -> assertThat(in.resolve("tmp")).doesNotExist());
  }

  @Test
  void aChainReadsOnlyTheArchivesThatStillMatter() throws Exception {
    run(
        task("t0", "config", "state"),
        Set.of(),
        directory -> {
          write(directory.resolve("config"), "c");
          write(directory.resolve("state"), "0");
        });
    Set<String> upstream = new TreeSet<>(Set.of("t0"));
    for (int i = 1; i <= 20; i++) {
      String text = "state " + i;
      if (i > 2) {
        // Point a superseded archive at a blob that does not exist, so that the test fails if the
        // next task reads it.
        Artifact old = stored.get(i - 2);
        stored.set(i - 2, new Artifact(old.task(), old.depth(), new Blob("0".repeat(64), 1)));
      }
      assertThat(run(task("t" + i), upstream, directory -> write(directory.resolve("state"), text)))
          .isEqualTo(Map.of("config", "c", "state", i == 1 ? "0" : "state " + (i - 1)));
      upstream.add("t" + i);
    }
  }

  @Test
  void inASharedDirectoryAnOverwrittenArtifactFailsItsReader() throws Exception {
    String shared = Files.createDirectories(temp.resolve("shared")).toString();
    run(
        task("north", "rows.csv").withWorkdir(shared),
        Set.of(),
        in -> write(in.resolve("rows.csv"), "north"));
    assertThat(run(task("early").withWorkdir(shared), Set.of("north"), _ -> {}))
        .containsEntry("rows.csv", "north");
    run(
        task("south", "rows.csv").withWorkdir(shared),
        Set.of(),
        in -> write(in.resolve("rows.csv"), "south"));

    assertThatThrownBy(() -> run(task("load").withWorkdir(shared), Set.of("north"), _ -> {}))
        .hasMessageContaining("no longer the file that task north has passed on");
    assertThatThrownBy(
            () -> run(task("both").withWorkdir(shared), Set.of("north", "south"), _ -> {}))
        .hasMessageContaining("tasks north and south both produce");
  }

  @Test
  void parallelTasksMayFillOneSharedDirectory() throws Exception {
    String shared = Files.createDirectories(temp.resolve("shared")).toString();
    write(Path.of(shared, "out/b"), "half written");
    run(task("a", "out").withWorkdir(shared), Set.of(), in -> write(in.resolve("out/a"), "a"));
    run(task("b", "out").withWorkdir(shared), Set.of(), in -> write(in.resolve("out/b"), "b"));
    assertThat(run(task("both").withWorkdir(shared), Set.of("a", "b"), _ -> {}))
        .isEqualTo(Map.of("out/a", "a", "out/b", "b"));
  }

  @Test
  void aTaskLeavesTheJobsDirectoryOnlyIfItsAssetsHaveChanged() throws Exception {
    Path job = temp.resolve("job");
    write(job.resolve("bin/load.sh"), "old");
    write(job.resolve("bin/local"), "here");
    TaskSpec task = task("load").withWorkdir(job.resolve("bin").toString());
    FilePlan plan = plan(Set.of(), false, new SharedDirectory(job.toString(), false, List.of()));
    Map<String, byte[]> assets = Map.of("bin/load.sh", "old".getBytes(StandardCharsets.UTF_8));
    assertThat(run(task, plan, assets, _ -> {}))
        .isEqualTo(Map.of("load.sh", "old", "local", "here"));

    write(job.resolve("bin/load.sh"), "new");
    assertThat(run(task, plan, assets, _ -> {})).isEqualTo(Map.of("load.sh", "old +x"));
  }

  @Test
  void aTaskWhoseOnlyListedAssetWasDeletedGetsTheStoredCopy() throws Exception {
    Path job = temp.resolve("job");
    write(job.resolve("local"), "here");
    TaskSpec task = task("load").withWorkdir(job.toString());
    Map<String, byte[]> assets = Map.of("load.sh", "old".getBytes(StandardCharsets.UTF_8));
    var listed = new SharedDirectory(job.toString(), true, false, List.of(), List.of());
    FilePlan sent = FilePlan.fromBytes(plan(Set.of(), false, listed).toBytes());
    assertThat(run(task, sent, assets, _ -> {})).isEqualTo(Map.of("load.sh", "old +x"));

    var inline = new SharedDirectory(job.toString(), false, false, List.of(), List.of());
    assertThat(run(task, plan(Set.of(), false, inline), assets, _ -> {}))
        .isEqualTo(Map.of("local", "here"));
  }

  @Test
  void aMatchBehindALinkedDirectoryIsAnErrorAndAnUnrelatedLinkIsNot() throws Exception {
    Work work =
        directory -> {
          write(directory.resolve("out/north/r.csv"), "");
          write(directory.resolve("store/r.csv"), "");
          write(directory.resolve("out/north/r.txt"), "");
          Files.createSymbolicLink(directory.resolve("out/south"), Path.of("../store"));
        };
    assertThatThrownBy(() -> run(task("make", "out/*/r.csv"), Set.of(), work))
        .hasMessageContaining("out/south is a link");
    run(task("make", "out/*/r.txt"), Set.of(), work);
    assertThat(stored).hasSize(1);
  }

  @Test
  void aNameThatIsNotUtf8IsAnError() {
    Work work =
        directory ->
            new ProcessBuilder("sh", "-c", "mkdir out; touch out/$(printf 'M\\374ller')")
                .directory(directory.toFile())
                .start()
                .onExit()
                .join();
    assertThatThrownBy(() -> run(task("unpack", "out"), Set.of(), work))
        .hasMessageContaining("is not valid UTF-8");
  }
}
