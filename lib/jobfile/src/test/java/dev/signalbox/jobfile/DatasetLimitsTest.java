package dev.signalbox.jobfile;

import static dev.signalbox.jobfile.ManyKeys.day;
import static dev.signalbox.jobfile.ManyKeys.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Datasets;
import dev.signalbox.core.dataset.FailureLimit;
import dev.signalbox.core.dataset.Forgotten;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.KeyLimits;
import dev.signalbox.core.dataset.Part;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.dataset.query.LimitNotes;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens at the limits of failures, keys and remembered windows. */
class DatasetLimitsTest {
  private JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  private Datasets datasets() {
    return driver.state.datasets();
  }

  private List<Forgotten.Kind> forgotten(boolean ofJob, String name) {
    return datasets().forgotten(ofJob, name).stream().map(Forgotten::kind).toList();
  }

  private List<String> notesOfPage(String dataset) {
    return new LimitNotes(driver.state, 0).upstreamOf(dataset, _ -> true);
  }

  private RepairPlan repair(String job, long fromMs) {
    var scope = new RepairPlan.Scope(List.of(job), fromMs, Long.MAX_VALUE, "", Set.of());
    return new RepairPlan(driver.state, scope, ScheduleTimes::past);
  }

  private String status(int day) {
    return new PartStates(driver.state).of("a", "", day(day)).name();
  }

  private void nearlyFillTheBudget() {
    long bytes = driver.state.budget().bytes("default") * 10 / 8;
    Quota quota = Quota.NONE.withResources(Resources.NONE, Resources.NONE, bytes);
    driver.apply(
        new ChangeSettings(
            List.of(), List.of(NamespacePolicy.unrestricted("default").with(quota, ""))));
  }

  private void addFailure(
      String dataset, @Nullable DataWindow window, long run, String key, long work) {
    datasets()
        .change(
            new Hold(
                dataset,
                window,
                run,
                "load",
                Hold.Phase.FAILED,
                true,
                -1,
                Coverage.NONE,
                key,
                work,
                1),
            false);
  }

  /** Adds failures that are newer than any run of a test. */
  private void addFailures(int count) {
    driver.restores = false;
    IntStream.range(0, count).forEach(run -> addFailure("other", null, 1_000_000 + run, "", 7));
  }

  private void reachTheLimitOfANearlyFullNamespace() {
    driver.register("{name: load, script: x, produces: a}");
    addFailures(1_000);
    nearlyFillTheBudget();
  }

  private RunId fail(int day) {
    RunId run = data.run("load", day);
    driver.exit("load", 1);
    return run;
  }

  @Test
  @Tag("slow")
  void aFailureBeyondTheLimitKeepsBlockingUntilItIsDismissed() {
    driver.register("{name: load, script: x, produces: a}");
    IntStream.rangeClosed(1, 4).forEach(day -> data.update("a", day));
    driver.register("{name: c, on: {all: [a, b]}, script: x}");
    RunId first = fail(1);
    fail(3);
    addFailures(FailureLimit.COUNT_MAX - 2);
    fail(5);
    fail(6);
    assertThat(datasets().holds().mostFailures(false)).isEqualTo(FailureLimit.COUNT_MAX);
    assertThat(datasets().holds().mostFailures(true)).isOne();
    List.of(1, 3, 4).forEach(day -> data.update("b", day));
    assertThat(data.drain()).containsExactly("c 2026-02-04 b3");
    assertThat(List.of(status(1), status(3))).containsOnly("FAILED");
    String note =
        "has old failures from 2026-02-01T00:00:00Z to 2026-02-04T00:00:00Z that are merged into r1, because its namespace has too many; check the data, then run: signalbox dismiss r1";
    assertThat(notesOfPage("a")).containsExactly("Dataset a " + note);
    assertThat(repair("load", 0).notes().get("load"))
        .containsExactly("uses dataset a, which " + note);
    assertThat(repair("load", 0).ownFailures().get("load")).doesNotContain(first.value());
    driver.apply(new ChangeDatasets(new DatasetRequest.Dismiss(first.value(), "load", "", day(1))));
    assertThat(data.drain()).containsExactly("c 2026-02-01 b1", "c 2026-02-03 b2");
  }

  @Test
  void aFailureWhoseWindowIsMissingIsForgottenAndRecorded() {
    reachTheLimitOfANearlyFullNamespace();
    data.update("a", 1);
    driver.restores = true;
    fail(2);
    assertThat(datasets().holds().mostFailures(false)).isEqualTo(1_000);
    assertThat(status(2)).isEqualTo("MISSING");
    assertThat(forgotten(false, "a")).containsExactly(Forgotten.Kind.FAILURES);
  }

  @Test
  void aLaterRunDoesNotEndAMergedFailureButAUsersUpdateDoes() {
    reachTheLimitOfANearlyFullNamespace();
    List.of(1, 2).forEach(day -> data.update("a", day));
    List.of(1, 2).forEach(this::fail);
    driver.restores = true;
    data.run("load", 1);
    data.drain();
    assertThat(status(1)).isEqualTo("FAILED");
    data.update("a", 1);
    assertThat(List.of(status(1), status(2))).containsExactly("COMPLETE", "FAILED");
    data.update("a", 2);
    assertThat(datasets().holds().mostFailures(true)).isZero();
  }

  @Test
  void mergedHoursBlockEachOfTheirDays() {
    reachTheLimitOfANearlyFullNamespace();
    addFailure(
        "a", DataWindow.parse("2026-02-01T22:00Z", "2026-02-01T23:00Z").orElseThrow(), 1, "", 7);
    addFailure(
        "a", DataWindow.parse("2026-02-03T00:00Z", "2026-02-03T01:00Z").orElseThrow(), 2, "", 7);
    IntStream.rangeClosed(1, 4)
        .forEach(
            day ->
                datasets()
                    .change(
                        Parts.of("a", "", "", List.of(new Part(day(day), 1, 0, false))), false));
    driver.submit("script: x");
    driver.submit("script: x");
    List.of(10, 11).forEach(this::fail);
    assertThat(List.of(status(1), status(3), status(4)))
        .containsExactly("FAILED", "FAILED", "COMPLETE");
  }

  @ParameterizedTest
  @CsvSource({"0, acme", "10000, ''"})
  void aMergedFailureKeepsItsKeyUnlessThereAreTooMany(int merged, String key) {
    driver.restores = false;
    IntStream.range(0, merged).forEach(run -> addFailure("b", null, 2_000_000, key(run), -1));
    reachTheLimitOfANearlyFullNamespace();
    driver.submit("script: x");
    addFailure("a", null, 1, "acme", 7);
    fail(1);
    assertThat(datasets().holds().merged("default", "a", ""))
        .extracting(Hold::key)
        .containsExactly(key);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void aNewKeyReplacesTheOldestAtTheLimitOrWhenTheNamespaceIsNearlyFull(boolean full) {
    int count = full ? 1_000 : KeyLimits.COUNT_MAX;
    ManyKeys keys = new ManyKeys(FeatureLevel.CURRENT).add(0, 1, -90).add(1, count - 1, 1);
    driver = keys.driver;
    if (full) {
      nearlyFillTheBudget();
    }
    for (String key : List.of("new", "newer")) {
      keys.update("sales", key, 1);
      assertThat(keys.data.drain()).hasSize(1);
    }
    // In a full namespace, only keys that have long been unused make room.
    assertThat(datasets().mostDatasetKeys()).isEqualTo(full ? count + 1 : count);
    assertThat(datasets().mostJobKeys()).isEqualTo(full ? count + 1 : count);
    assertThat(datasets().parts().keys("sales")).contains("new", "newer").doesNotContain(key(0));
    assertThat(datasets().parts().runs("each").map(Parts::key))
        .contains("new", "newer")
        .doesNotContain(key(0));
    assertThat(datasets().inboxes().map(each -> each.key()))
        .contains("new", "newer")
        .doesNotContain(key(0));
    assertThat(forgotten(false, "sales")).containsExactly(Forgotten.Kind.KEYS);
    assertThat(forgotten(true, "each")).containsExactly(Forgotten.Kind.KEYS);
    assertThat(notesOfPage("totals")).hasSize(2).allMatch(note -> note.contains("too many keys"));
  }

  @ParameterizedTest
  @CsvSource({"nothing, false", "before, true", "after, true"})
  void anOutdatedRunThatIsTooOldToBeMarkedIsRecorded(String correction, boolean recorded) {
    driver.register("{name: c, script: x, reads: a}");
    int first = 1 - 160 * 64;
    List<Part> runs =
        IntStream.rangeClosed(first, 0).mapToObj(day -> new Part(day(day), 0, 1, false)).toList();
    datasets().change(Parts.of("", "", "c", runs), false);
    DataWindow oldest = day(first);
    if (correction.equals("before")) {
      data.update("a", oldest.start(), oldest.end());
    }
    assertThat(forgotten(true, "c")).isEmpty();
    data.run("c", 1);
    data.drain();
    if (correction.equals("after")) {
      data.update("a", oldest.start(), oldest.end());
    }
    assertThat(datasets().parts().outdatedRuns("c")).isEmpty();
    assertThat(forgotten(true, "c"))
        .isEqualTo(recorded ? List.of(Forgotten.Kind.OUTDATED) : List.of());
    assertThat(repair("c", 0).notes().getOrDefault("c", Set.of()))
        .filteredOn(note -> note.startsWith("may have outdated runs"))
        .hasSize(recorded ? 1 : 0);
    assertThat(repair("c", day(1).tick().fromMs()).notes()).isEmpty();
  }
}
