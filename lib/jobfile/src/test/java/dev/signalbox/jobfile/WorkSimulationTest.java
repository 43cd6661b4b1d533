package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.query.LimitNotes;
import dev.signalbox.core.failure.Failure;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.ScheduleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs files, keys, backfills and a watermark with random failures. The reference is the data that
 * was asked for and has not been loaded.
 */
class WorkSimulationTest {
  private static final long HOUR_MS = 3_600_000;
  private static final List<String> JOBS = List.of("files", "keys", "rows");

  private final JobDriver jobs = new JobDriver();
  private Random random = new Random(0);

  /** By job and piece of data, the last run that has failed to load it. */
  private final Map<String, Map<String, Run>> missing = new TreeMap<>();

  private final Map<RunId, String> pieces = new TreeMap<>();
  private final Map<String, Incident> lastAlerts = new TreeMap<>();

  /** The pieces that have failed since their job's last alert. */
  private final Map<String, Set<String>> untold = new TreeMap<>();

  private int rows;

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("signalbox.seeds", 25));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void missingDataIsUnresolvedAndReported(long seed) {
    random = new Random(seed);
    jobs.restores = seed % 5 == 0;
    jobs.apply(
        new AlertCommand.ConfigureAlerts(
            List.of(new AlertChannel("ops", AlertEvent.USUAL, List.of("all"), false, 1))));
    String tasks = "tasks: {read: {script: x%s}, write: {needs: read, script: x, produces: %s}}";
    jobs.register(
        "{version: 2, name: files, params: {file: '', file_version: ''}, "
            + tasks.formatted("", "files")
            + "}");
    jobs.register(
        "{version: 2, name: keys, schedule: '0 0 1 1 *', key: shop, keys: [a, b], "
            + tasks.formatted("", "keys")
            + "}");
    jobs.register(
        "{version: 2, name: rows, " + tasks.formatted(", state: {last: 0}", "rows") + "}");
    for (int step = 0; step < 60; step++) {
      act();
      pass(random.nextInt(8) == 0 ? 13 * HOUR_MS : 5_000);
      JOBS.forEach(this::check);
    }
    pass(13 * HOUR_MS);
    assertThat(untold.values()).allMatch(Set::isEmpty);

    JOBS.forEach(job -> List.copyOf(missing(job).values()).forEach(run -> retry(run, false)));
    pass(5_000);
    JOBS.forEach(this::check);
    assertThat(jobs.state.failures().all()).isEmpty();
    assertThat(jobs.state.alerts().failing()).isEmpty();
  }

  private Map<String, Run> missing(String job) {
    return missing.computeIfAbsent(job, _ -> new TreeMap<>());
  }

  private Set<String> untold(String job) {
    return untold.computeIfAbsent(job, _ -> new TreeSet<>());
  }

  private void act() {
    boolean fails = random.nextInt(5) < 2;
    String shop = random.nextBoolean() ? "a" : "b";
    int day = 10 + random.nextInt(4);
    List<Run> failed = missing.values().stream().flatMap(each -> each.values().stream()).toList();
    switch (random.nextInt(failed.isEmpty() ? 4 : 7)) {
      case 0 -> {
        // One partner corrects its dated files, and another sends each day under the same name.
        boolean dated = random.nextInt(4) > 0;
        String file = dated ? "s3:2026-01-" + day + ".csv" : "s3:sales_v2.csv";
        String version = "v" + random.nextInt();
        submit("files", Map.of("file", file, "file_version", version), Cause.MANUAL);
        finish(dated ? file : version, fails);
      }
      case 1 -> {
        Map<String, String> params =
            new TreeMap<>(
                random.nextBoolean()
                    ? DatasetDriver.day(day).params()
                    : Map.of(
                        "window_date",
                        new DataWindow(DatasetDriver.day(day)).start().substring(0, 10)));
        params.put("shop", shop);
        submit("keys", params, Cause.MANUAL);
        finish(shop + day, fails);
      }
      case 2 -> {
        var order = new BackfillOrder("", "keys", "", 1, true, List.of());
        jobs.current = new RunId(jobs.state.nextRun());
        jobs.apply(
            new ScheduleCommand.BeginBackfill(
                order.with(List.of(DatasetDriver.day(day)), List.of(shop))));
        jobs.pass(0);
        finish(shop + day, fails);
      }
      case 3 -> {
        submit("rows", Map.of(), Cause.MANUAL);
        finish("row " + ++rows, fails);
      }
      case 4, 5 -> retry(failed.get(random.nextInt(failed.size())), fails);
      default -> dismiss(failed.get(random.nextInt(failed.size())));
    }
  }

  private void submit(String job, Map<String, String> params, Cause cause) {
    JobSpec spec = jobs.state.jobs().get(job).orElseThrow().spec();
    jobs.submit(new Submission(spec, params, 0, 0, cause, "", Origin.ofVersion(1)));
  }

  private void retry(Run run, boolean fails) {
    assertThat(jobs.retry(run, run.submission().spec(), Selection.UNFINISHED, Map.of()).conflict())
        .isEmpty();
    finish(pieces.getOrDefault(run.id(), ""), fails);
  }

  private void dismiss(Run run) {
    String job = run.spec().name();
    String key = run.submission().origin().details().inputs().key();
    DataWindow window = DataWindow.ofRun(run.submission().params()).orElse(null);
    jobs.apply(new ChangeDatasets(new DatasetRequest.Dismiss(run.id().value(), job, key, window)));
    missing(job).remove(pieces.get(run.id()));
    untold(job).remove(pieces.get(run.id()));
  }

  /** The watermark moves before the write can fail. */
  private void finish(String piece, boolean fails) {
    if (jobs.running().contains("read")) {
      jobs.output("read", "last", Integer.toString(rows));
    }
    jobs.exit("write", fails ? 1 : 0);
    Run run = jobs.run();
    String job = run.spec().name();
    pieces.put(run.id(), piece);
    if (run.state() == RunState.SUCCEEDED) {
      missing(job).remove(piece);
      untold(job).remove(piece);
    } else if (missing(job).put(piece, run) == null) {
      untold(job).add(piece);
    }
  }

  private void pass(long ms) {
    for (long stepMs : List.of(5_000L, ms, 5_000L)) {
      jobs.pass(stepMs);
      Digest message = jobs.state.alerts().outbox("ops").orElseThrow().owed();
      for (Incident alert : message.incidents()) {
        lastAlerts.put(alert.job(), alert);
        assertThat(alert.unresolved().count()).isEqualTo(missing(alert.job()).size());
        untold(alert.job()).clear();
      }
      jobs.apply(new AlertCommand.AlertTried("ops", message.number(), ""));
    }
  }

  private void check(String job) {
    List<Long> lacking =
        missing(job).values().stream().map(run -> run.id().value()).sorted().toList();
    assertThat(jobs.state.failures().of(job).map(Failure::run)).as("the list").isEqualTo(lacking);
    List<Long> byHistory = new ArrayList<>();
    jobs.ended().stream()
        .filter(run -> lacking.contains(run.id().value()) && jobs.repair(run).unresolved())
        .forEach(run -> byHistory.add(run.id().value()));
    assertThat(byHistory).as("the history").isEqualTo(lacking);

    boolean shown =
        jobs.state.datasets().holds().failuresOf(job).findAny().isPresent()
            || !new LimitNotes(jobs.state, 0).upstreamOf(job, _ -> true).isEmpty();
    assertThat(shown).as("dataset %s, with %s", job, lacking).isEqualTo(!lacking.isEmpty());

    Incident last = lastAlerts.get(job);
    assertThat(last != null && last.unresolved().count() > 0)
        .as("%s, with %s", last, lacking)
        .isEqualTo(!lacking.isEmpty());
  }
}
