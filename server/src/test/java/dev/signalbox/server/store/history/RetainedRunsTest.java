package dev.signalbox.server.store.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.failure.Failures;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Run N ends at time N. Every fifth belongs to the monthly job. */
class RetainedRunsTest {
  @TempDir Path temp;
  private final Set<Long> dropped = new TreeSet<>();

  private HistoryArchive open(int segmentRuns) throws IOException {
    return new HistoryArchive(
        temp.resolve("history"), new HistoryConfig(segmentRuns, 100, 1 << 20, 4, 1));
  }

  private static Assets assets(long id) {
    return Assets.of(Map.of("file" + id, new byte[1]));
  }

  private static Run run(long id) {
    JobSpec spec =
        JobSpec.of(id % 5 == 0 ? "monthly" : "other", TaskSpec.of("t", new Action.Fake("succeed")))
            .withAssets(assets(id));
    return Run.submitted(new RunId(id), Submission.of(spec).withOrigin(Origin.ofVersion(1)), id, id)
        .ended(RunState.CANCELLED, "", id);
  }

  private static void append(HistoryArchive archive, long first, long last) throws IOException {
    LongStream.rangeClosed(first, last).forEach(id -> archive.append(id, List.of(run(id))));
    archive.flush();
  }

  private void expire(HistoryArchive archive, long nowMs, int runs, long ageMs) throws Exception {
    List<KeptRuns> jobs = runs == 0 ? List.of() : monthly(runs, ageMs);
    boolean more = true;
    while (more) {
      more = archive.expire(nowMs, jobs, nowMs, ids -> Arrays.stream(ids).forEach(dropped::add));
    }
  }

  private static List<KeptRuns> monthly(int runs, long ageMs) {
    return List.of(new KeptRuns(List.of("monthly"), new JobRetention(runs, ageMs), List.of()));
  }

  private void assertHas(HistoryArchive archive, Long... ids) {
    assertThat(archive.ids(Long.MAX_VALUE, 100)).map(RunId::value).containsExactly(ids);
    NewestRuns listed = new NewestRuns(Long.MAX_VALUE, 100);
    archive.snapshot().collect(RunFilter.ALL, listed);
    assertThat(listed.rows()).map(RunRow::id).containsExactly(ids);
    assertThat(archive.count()).isEqualTo(ids.length);
    for (long id : ids) {
      assertThat(archive.find(new RunId(id))).isPresent();
      assertThat(archive.findAssets(assets(id).reference()).isWhole()).isTrue();
      assertThat(dropped).doesNotContain(id);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 100})
  void theLatestRunsOutliveTheirSegments(int segmentRuns) throws Exception {
    try (HistoryArchive archive = open(segmentRuns)) {
      append(archive, 1, 21);
      expire(archive, 20, 3, 0);
      assertHas(archive, 21L, 20L, 15L, 10L);
    }
    try (HistoryArchive archive = open(segmentRuns)) {
      assertHas(archive, 21L, 20L, 15L, 10L);
      append(archive, 22, 26);
      expire(archive, 30, 3, 0);
      assertHas(archive, 25L, 20L, 15L);
      expire(archive, 30, 3, 10);
      assertHas(archive, 25L, 20L);
      expire(archive, Long.MAX_VALUE, 1, 0);
      assertHas(archive, 25L);
      assertThat(temp.resolve("history-assets").toFile().list()).hasSize(1);
      assertThat(temp.resolve("history").toFile().list((_, name) -> name.matches("\\d+\\.db")))
          .hasSize(1);
      expire(archive, Long.MAX_VALUE, 0, 0);
      assertHas(archive);
      assertThat(dropped).hasSize(26);
    }
  }

  @Test
  void onlyTheNewestFailuresOfRegisteredJobsAreKept() {
    var monthly = new JobDefinition(run(5).spec(), 0, Schedule.NONE, "", "");
    JobRegistry jobs =
        JobRegistry.NONE.with(List.of(JobRegistry.NONE.changed(monthly, "", 0)), List.of());
    var unlimited = new Quotas.Usage("default", 0, 0, 0, Resources.NONE, Quota.NONE);
    Failures failures = Failures.NONE;
    for (long id = 1; id <= 5L * (KeptRuns.FAILURES_MAX + 1); id++) {
      Run run = run(id);
      failures =
          failures.with(
              new Failure(run.spec().name(), Work.of(run), id, id, "", Failure.Status.OPEN));
    }

    assertThat(KeptRuns.of(jobs, Failures.NONE, _ -> unlimited)).isEmpty();
    assertThat(KeptRuns.of(jobs, failures, _ -> unlimited))
        .singleElement()
        .satisfies(
            kept -> assertThat(kept.failures()).hasSize(KeptRuns.FAILURES_MAX).startsWith(10L));
  }

  @Test
  void anInterruptedExpiryCountsNoRunTwice() throws Exception {
    try (HistoryArchive archive = open(100)) {
      append(archive, 5, 6);
      assertThatThrownBy(
              () ->
                  archive.expire(
                      9,
                      monthly(1, 0),
                      9,
                      _ -> {
                        throw new IOException("crash");
                      }))
          .hasMessage("crash");
    }
    try (HistoryArchive archive = open(100)) {
      assertHas(archive, 6L, 5L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "", "not a database"})
  void aLostFileOfRetainedRunsIsAGapUntilTheyAreCopied(String content) throws Exception {
    try (HistoryArchive archive = open(100)) {
      append(archive, 5, 6);
      expire(archive, 9, 1, 0);
    }
    Path file = temp.resolve("history/retained.db");
    Files.delete(file);
    if (!content.equals("deleted")) {
      Files.writeString(file, content);
    }
    try (HistoryArchive archive = open(100)) {
      assertThat(archive.lacksRuns()).isTrue();
    }
    try (HistoryArchive archive = open(100)) {
      assertThat(archive.lacksRuns()).isTrue();
      archive.restored(archive.gaps());
    }
    try (HistoryArchive archive = open(100)) {
      assertThat(archive.lacksRuns()).isFalse();
    }
  }

  @Test
  void releasingTheLastRetainedRunIsNoLoss() throws Exception {
    try (HistoryArchive archive = open(100)) {
      append(archive, 5, 6);
      expire(archive, 9, 1, 0);
      expire(archive, 9, 0, 0);
    }
    try (HistoryArchive archive = open(100)) {
      assertThat(archive.lacksRuns()).isFalse();
    }
  }

  private Path firstSealedSegment() throws IOException {
    try (HistoryArchive archive = open(4)) {
      append(archive, 1, 4);
      append(archive, 5, 8);
      append(archive, 9, 9);
    }
    return temp.resolve("history/00000001.db");
  }

  @Test
  void aMissingSegmentIsDamageUntilItHasExpired() throws Exception {
    Files.delete(firstSealedSegment());
    try (HistoryArchive archive = open(4)) {
      assertThat(archive.damage()).hasValueSatisfying(text -> assertThat(text).contains("01.db"));
      expire(archive, 9, 0, 0);
      assertThat(archive.damage()).isEmpty();
    }
  }

  @Test
  void aSegmentThatIsLostWithTheCatalogIsAGap() throws Exception {
    Files.writeString(firstSealedSegment(), "not a database");
    Files.delete(temp.resolve("history/catalog"));
    try (HistoryArchive archive = open(4)) {
      assertThat(archive.lacksRuns()).isTrue();
    }
  }

  @Test
  void aNewServerKeepsTheOldRunsThatItCopies() throws Exception {
    try (HistoryArchive archive = open(100)) {
      archive.logBegins(21);
      Files.setLastModifiedTime(temp.resolve("history.gap"), FileTime.fromMillis(1));
      expire(archive, 20, 2, 0);
      assertThat(archive.lacksRuns()).isTrue();
      archive.restore(List.of(run(21), run(10), run(6), run(5)));
      expire(archive, 20, 2, 0);
      assertHas(archive, 21L, 10L, 5L);
    }
  }
}
