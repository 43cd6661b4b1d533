package dev.signalbox.server.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSearch;
import dev.signalbox.server.raft.search.RunSearches;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.raft.search.TimeRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares run lists and counts with a plain map under random operations. */
class RunSearchModelTest {
  private static final List<String> NAMES =
      List.of("load", "Load-2", "a/load", "a/report", "ab/Report", "b/x", "load/y");
  private static final List<String> NAMESPACES = List.of("default", "a", "ab", "load", "none");
  private static final List<String> SEARCHES =
      List.of("LOAD", "a/", "rep", "once-1", "d\na", "é", "x");
  private static final List<String> USERS = List.of("", "etl-user", "analyst");

  @TempDir private Path dir;
  private final NavigableMap<Long, Run> model = new TreeMap<>();
  private final NavigableMap<Long, Run> live = new ConcurrentSkipListMap<>();
  private Random random = new Random(0);
  private long index;
  private long nowMs = 1_000;
  private long hiddenBeforeMs;

  @ParameterizedTest
  @CsvSource({"1, 60, 20", "2, 150, 40", "3, 3000, 200"})
  @Tag("slow")
  @Tag("exhaustive")
  void agreesWithTheModel(long seed, int segmentRuns, int runsPerStep) throws Exception {
    compareWithModel(seed, segmentRuns, runsPerStep);
  }

  @Test
  void agreesWithTheModelInASample() throws Exception {
    compareWithModel(1, 60, 20);
  }

  private void compareWithModel(long seed, int segmentRuns, int runsPerStep) throws Exception {
    random = new Random(Long.getLong("signalbox.seed", 0) + seed);
    History history = open(segmentRuns);
    for (int step = 0; step < 150; step++) {
      switch (random.nextInt(20)) {
        case 0 -> {
          history.close();
          damageAnIndex();
          history = open(segmentRuns);
        }
        case 1 -> expire(history);
        case 2 -> history.restore(endSome());
        case 3, 4 -> assertThat(history.flush(Duration.ofSeconds(20))).isTrue();
        default -> {
          submit(random.nextInt(runsPerStep));
          history.append(++index, endSome());
        }
      }
      check(RunSearches.of(live, history::snapshot), "seed " + seed + ", step " + step);
    }
    history.close();
  }

  @Test
  void countsARunOnceThatEndsDuringTheCount() throws Exception {
    try (History history = open(60)) {
      submit(50);
      RunTally beforeSnapshot = RunTally.total();
      RunSearches.of(
              live,
              () -> {
                history.append(++index, endSome());
                return history.snapshot();
              })
          .count(RunFilter.ALL, beforeSnapshot);
      submit(50);
      RunTally afterSnapshot = RunTally.total();
      RunSearches.of(
              live,
              () -> {
                RunSet snapshot = history.snapshot();
                history.append(++index, endSome());
                return snapshot;
              })
          .count(RunFilter.ALL, afterSnapshot);

      assertThat(sum(beforeSnapshot)).isEqualTo(50);
      assertThat(sum(afterSnapshot)).isEqualTo(100);
    }
  }

  @Test
  void countsEachRunOnceWhileTheWriterCommitsAndSeals() throws Exception {
    try (History history = open(40)) {
      for (int round = 0; round < 100; round++) {
        submit(10);
        history.append(++index, endSome());
        do {
          RunTally tally = RunTally.total();
          RunSearches.of(live, history::snapshot).count(RunFilter.ALL, tally);
          assertThat(sum(tally)).isEqualTo(model.size());
        } while (history.durableIndex() < index);
      }
    }
  }

  @Test
  void indexFilesAreReusedAfterARestartAndDeletedWithTheirSegments() throws Exception {
    try (History history = open(20)) {
      for (int round = 0; round < 5; round++) {
        submit(40);
        history.append(++index, endSome());
      }
      history.flush(Duration.ofSeconds(20));
      while (history.indexNext()) {}
    }
    assertThat(indexFiles()).hasSize(5);
    Files.setLastModifiedTime(indexFiles().getFirst(), FileTime.fromMillis(0));
    try (History history = open(20)) {
      while (history.indexNext()) {}
      assertThat(Files.getLastModifiedTime(indexFiles().getFirst()).toMillis()).isZero();
      while (history.expire(nowMs + 1, _ -> {})) {}
    }
    assertThat(indexFiles()).isEmpty();
  }

  private static long sum(RunTally tally) {
    return Stream.of(RunState.values()).mapToLong(state -> tally.count(0, state)).sum();
  }

  private History open(int segmentRuns) throws IOException {
    return History.open(
        dir.resolve("history"), new HistoryConfig(segmentRuns, 10_000, 1 << 24, 4, 1));
  }

  private List<Path> indexFiles() throws IOException {
    return Disk.list(dir.resolve("history")).stream()
        .filter(file -> file.toString().endsWith(".index"))
        .toList();
  }

  private void damageAnIndex() throws IOException {
    List<Path> files = indexFiles();
    if (!files.isEmpty()) {
      byte[] bytes = Files.readAllBytes(pick(files));
      switch (random.nextInt(3)) {
        case 0 -> Files.write(pick(files), bytes);
        case 1 -> Files.write(pick(files), Arrays.copyOf(bytes, random.nextInt(bytes.length + 1)));
        default -> Files.delete(pick(files));
      }
    }
  }

  private void expire(History history) throws Exception {
    hiddenBeforeMs = Math.max(hiddenBeforeMs, random.nextLong(nowMs));
    while (history.expire(hiddenBeforeMs, _ -> {}) && random.nextBoolean()) {}
  }

  private void submit(int count) {
    for (int i = 0; i < count; i++) {
      long id = model.size() + 1L;
      String name = random.nextInt(10) == 0 ? "a/once-" + id : pick(NAMES);
      TaskSpec task = TaskSpec.of("main", new Action.Command(List.of("true")));
      JobSpec spec =
          new JobSpec(name, Map.of(), "queue" + random.nextInt(2), 0, List.of(task), List.of());
      Origin origin = new Origin(0, null, random.nextInt(3)).withStartedBy(pick(USERS));
      Submission submission =
          new Submission(spec, Map.of(), 0, 0, pick(List.of(Cause.values())), "", origin);
      Run run = Run.submitted(new RunId(id), submission, 1, nowMs++);
      run = random.nextBoolean() ? run.started(nowMs) : run;
      run = random.nextInt(4) == 0 ? run.waiting("late: its deadline has passed") : run;
      model.put(id, run);
      live.put(id, run);
    }
  }

  /** Ends runs, keeping every 50th live longer. Half of the rows use an older release's format. */
  private List<FinishedRun> endSome() {
    List<FinishedRun> rows = new ArrayList<>();
    for (Run run : List.copyOf(live.values())) {
      long id = run.id().value();
      if (random.nextInt(100) < (id % 50 == 0 ? 3 : 80)) {
        nowMs += random.nextInt(2);
        RunState state = pick(List.of(RunState.SUCCEEDED, RunState.FAILED, RunState.CANCELLED));
        Run ended = run.ended(state, "", nowMs);
        live.remove(id);
        model.put(id, ended);
        byte[] summary = random.nextBoolean() ? RunSummaries.encode(ended) : FinishedRun.NOTHING;
        rows.add(
            new FinishedRun(
                id,
                run.spec().name(),
                run.spec().queue(),
                state.ordinal(),
                run.createdMs(),
                nowMs,
                summary,
                RunCodec.encode(ended)));
      }
    }
    return rows;
  }

  private void check(RunSearch search, String where) {
    RunFilter filter = filter(range());
    List<RunRow> expected = select(run -> matches(filter, run));
    int limit = 1 + expected.size() / 5 + random.nextInt(20);
    List<RunRow> listed = new ArrayList<>(search.list(filter, Long.MAX_VALUE, limit));
    for (int pages = 1; listed.size() == pages * limit; pages++) {
      listed.addAll(search.list(filter, listed.getLast().id(), limit));
    }
    assertThat(listed).as("%s: %s", where, filter).isEqualTo(expected);

    RunTally total = RunTally.total();
    search.count(filter, total);
    checkBucket(total, 0, expected, where);
    assertThat(total.late()).as(where).isEqualTo(expected.stream().filter(RunRow::late).count());

    long sinceMs = random.nextLong(nowMs);
    long bucketMs = 1 + random.nextLong(nowMs / 8);
    RunFilter ended = filter(new TimeRange(sinceMs, sinceMs + 4 * bucketMs));
    RunTally activity = new RunTally(sinceMs, bucketMs, 4);
    search.count(ended, activity);
    Map<Long, List<RunRow>> buckets =
        select(run -> matches(ended, run)).stream()
            .collect(Collectors.groupingBy(row -> (row.endedMs() - sinceMs) / bucketMs));
    for (int bucket = 0; bucket < 4; bucket++) {
      checkBucket(activity, bucket, buckets.getOrDefault((long) bucket, List.of()), where);
    }

    String job = pick(NAMES);
    List<RunRow> ofJob =
        select(run -> run.spec().name().equals(job) && run.submission().cause() != Cause.SESSION);
    assertThat(search.recent(List.of(job, "never"), 30))
        .as(where)
        .isEqualTo(Map.of(job, ofJob.stream().limit(30).toList(), "never", List.of()));
  }

  private static void checkBucket(RunTally tally, int bucket, List<RunRow> rows, String where) {
    for (RunState state : RunState.values()) {
      assertThat(tally.count(bucket, state))
          .as("%s: %s in bucket %s", where, state, bucket)
          .isEqualTo(rows.stream().filter(row -> row.traits().state() == state).count());
    }
  }

  private List<RunRow> select(Predicate<Run> wanted) {
    return model.descendingMap().values().stream()
        .filter(run -> !run.state().terminal() || run.endedMs() >= hiddenBeforeMs)
        .filter(wanted)
        .map(RunRow::of)
        .toList();
  }

  /** Written independently of {@link RunFilter#matches}. */
  private static boolean matches(RunFilter filter, Run run) {
    String name = run.spec().name();
    Set<String> namespaces = filter.names().namespaces();
    Origin origin = run.submission().origin();
    return (namespaces == null
            || namespaces.stream().anyMatch(each -> FullName.matches(each + "/", name)))
        && FullName.matches(filter.names().exact(), name)
        && name.toUpperCase(Locale.ROOT).contains(filter.names().search().toUpperCase(Locale.ROOT))
        && (filter.states().isEmpty() || filter.states().contains(run.state()))
        && (filter.causes().isEmpty() || filter.causes().contains(run.submission().cause()))
        && List.of("", run.spec().queue()).contains(filter.queue())
        && List.of(0L, origin.backfill()).contains(filter.backfill())
        && List.of("", origin.startedBy()).contains(filter.startedBy())
        && filter.created().contains(run.createdMs())
        && (filter.ended().equals(TimeRange.ALL)
            || (run.endedMs() > 0 && filter.ended().contains(run.endedMs())))
        && (!filter.late() || run.isLate());
  }

  private RunFilter filter(TimeRange ended) {
    return new RunFilter(
        new NameFilter(
            rarely() ? Set.copyOf(List.of(pick(NAMESPACES), pick(NAMESPACES))) : null,
            rarely() ? pick(NAMES) : "",
            rarely() ? pick(SEARCHES) : ""),
        rarely()
            ? EnumSet.copyOf(
                Stream.generate(() -> pick(List.of(RunState.values()))).limit(2).toList())
            : Set.of(),
        rarely() ? Set.of(pick(List.of(Cause.values()))) : RunFilter.WITHOUT_SESSIONS,
        rarely() ? "queue1" : "",
        rarely() ? 2 : 0,
        rarely() ? pick(USERS) : "",
        range(),
        ended,
        random.nextInt(15) == 0);
  }

  private TimeRange range() {
    return new TimeRange(
        rarely() ? random.nextLong(nowMs) : Long.MIN_VALUE,
        rarely() ? random.nextLong(nowMs + 2) : Long.MAX_VALUE);
  }

  private boolean rarely() {
    return random.nextInt(5) == 0;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
