package dev.signalbox.bench;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.Coverage;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.Parts;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.report.Announcement;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.StartException;
import dev.signalbox.server.store.datadir.NewLog;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Generates the state of a cluster after years of use, with one failure in a hundred runs that
 * nobody has resolved. Each day of age adds about three jobs, and one key that lasts a week.
 *
 * <ul>
 *   <li>{@code bill} runs for each key of {@code sales}, and {@code total} for all its results.
 *   <li>{@code poll} writes {@code raw} every five minutes, and {@code digest} reads it by hour.
 *   <li>The other jobs are groups of five that depend on each other. One in each has a waiting run.
 * </ul>
 *
 * <p>The history has the runs of {@code bill} and {@code total}, eight for each day, without
 * output. Those of {@code poll} and {@code digest} have expired.
 */
public final class OldCluster {
  public static final int FIVE_YEARS = 1_825;
  public static final WorkerId WORKER = new WorkerId("w1");

  /** The id of the first failed run of {@code poll}. No other run has an id near it. */
  private static final long FIRST_FAILED_POLL = 500_000;

  private static final long WINDOW_MS = 300_000;
  private static final long HOUR_MS = 3_600_000;
  private static final int KEY_DAYS = 7;

  public final State state = new State();

  /** The windows that {@code poll} has not written. */
  public final List<DataWindow> gaps = new ArrayList<>();

  private final List<Run> finished = new ArrayList<>();
  private final LocalDate today;
  private final Random random;
  private final int keys;
  private final int days;
  private long clockMs;
  private long events;

  /** Generates the state that the cluster has at {@code now}. */
  public OldCluster(long seed, int days, Instant now) {
    this.today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    this.random = new Random(seed);
    this.days = days;
    this.keys = 2_000 * days / FIVE_YEARS;
    pass(day(-days).tick().fromMs());
    apply(new QueueCommand.RegisterWorker(WORKER, 100));
    register(
        List.of(
            "name: bill, on: {all: sales}, key: customer, produces: bills, script: exit",
            "name: total, on: {all: bills}, produces: totals, script: exit"));
    for (int day = -days; day < 0; day++) {
      sell(day, () -> random.nextInt(100) == 0);
    }
    pass(now.toEpochMilli());
    addPolling();
    addGroups(1_000 * days / FIVE_YEARS, now.atZone(ZoneOffset.UTC).plusHours(12).getHour());
    plan();
  }

  /** Writes a new data directory, on which a server founds a cluster. The worker is lost. */
  public void write(Path directory) throws IOException, DataDir.TakenException, StartException {
    try (DataDir dataDir = DataDir.take(directory)) {
      if (!dataDir.isNew()) {
        throw new IOException(directory + " belongs to a server; choose a new directory");
      }
      var _ = dataDir.key();
      try (var history = new HistoryArchive(dataDir.dir("history"), HistoryConfig.DEFAULT)) {
        history.append(state.index(), finished);
        new NewLog(dataDir, history).startAt(state);
        while (history.indexNext()) {
          // A real server would have built the indexes while it wrote these runs.
        }
      }
    }
  }

  public DataWindow day(int fromToday) {
    return DataWindow.ofDay(today.plusDays(fromToday), 0);
  }

  /** Moves the clock past the day, announces its keys, and ends the runs that they start. */
  public void sell(int day, BooleanSupplier fails) {
    pass(day(Math.min(day, -1)).tick().toMs());
    int first = (day + days) * keys / days;
    for (int key = first; key < first + KEY_DAYS; key++) {
      var content = new Announcement("sales", day(day), Map.of());
      apply(new ChangeDatasets(new DatasetRequest.Announce(content, "test", "", "c" + key)));
    }
    endRuns(fails);
  }

  /** Stores the facts that the runs would have left, because half a million runs take minutes. */
  private void addPolling() {
    List<Coverage.Series> written = new ArrayList<>();
    long sinceMs = day(-days).tick().fromMs();
    long endMs = clockMs - clockMs % WINDOW_MS;
    for (long ms = sinceMs; ms <= endMs; ms += WINDOW_MS) {
      if (ms == endMs || (ms > sinceMs && ms + WINDOW_MS < endMs && random.nextInt(100) == 0)) {
        written.add(new Coverage.Series(window(sinceMs), (ms - sinceMs) / WINDOW_MS));
        sinceMs = ms + WINDOW_MS;
        gaps.add(window(ms));
      }
    }
    gaps.removeLast();
    var coverage = new Coverage(written, 0);
    state.datasets().change(Parts.empty("raw", "", "").with(coverage), false);
    state.datasets().change(Parts.empty("raw", "", "poll").with(coverage), false);
    addDigests(written);
    // Half of the gaps are failed runs, and the others are times that were skipped.
    for (int i = 0; i < gaps.size(); i += 2) {
      DataWindow gap = gaps.get(i);
      var hold =
          new Hold(
              "raw",
              gap,
              FIRST_FAILED_POLL + i / 2,
              "poll",
              Hold.Phase.FAILED,
              true,
              0,
              Coverage.NONE,
              "",
              0,
              1);
      state.datasets().change(hold, false);
    }
    register(
        List.of(
            "name: poll, schedule: '*/5 * * * *', produces: raw, script: exit",
            "name: digest, on: {all: raw}, window: 1h, produces: digests, script: exit"));
  }

  /** Each hour without a gap has its digest. */
  private void addDigests(List<Coverage.Series> polled) {
    List<Coverage.Series> hours = new ArrayList<>();
    for (Coverage.Series series : polled) {
      long first = Math.ceilDiv(series.range(1).from(), HOUR_MS);
      long count = series.range(1).to() / HOUR_MS - first;
      if (count > 0) {
        var hour = new DataWindow(new Tick((first + 1) * HOUR_MS, first * HOUR_MS, 0));
        hours.add(new Coverage.Series(hour, count));
      }
    }
    for (Parts parts : List.of(Parts.empty("digests", "", ""), Parts.empty("", "", "digest"))) {
      state.datasets().change(parts.with(new Coverage(hours, 0)), false);
    }
  }

  private static DataWindow window(long fromMs) {
    return new DataWindow(new Tick(fromMs + WINDOW_MS, fromMs, 0));
  }

  /** The daily jobs are due at {@code hour}, so that none starts during a measurement. */
  private void addGroups(int count, int hour) {
    List<String> group =
        List.of(
            "name: load-#, schedule: '0 " + hour + " * * *', produces: table-#, script: exit",
            "name: model-#, on: {all: table-#}, produces: mart-#, script: exit",
            "name: mail-#, schedule: '30 " + hour + " * * *', after: load-#, script: exit",
            "name: caller-#, tasks: {call: {job: listener-#}}",
            "name: listener-#, on: {event: arrived-#}, script: exit");
    register(
        IntStream.range(0, count)
            .boxed()
            .flatMap(n -> group.stream().map(job -> job.replace("#", n.toString())))
            .toList());
    for (int n = 0; n < count; n++) {
      apply(new RegistryCommand.PauseJob("caller-" + n, true));
      submit("caller-" + n);
    }
  }

  public void submit(String job) {
    var run = Submission.of(state.jobs().get(job).orElseThrow().spec());
    apply(new RunCommand.SubmitRun(run.withOrigin(Origin.ofVersion(1))));
  }

  private void register(List<String> jobs) {
    apply(new RegistryCommand.ChangeJobs(jobs.stream().map(OldCluster::newJob).toList(), "test"));
  }

  /** A job from the keys of a YAML map. */
  public static JobChange newJob(String keys) {
    String text = "{version: 2, " + keys + "}";
    var result = JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("", ""));
    if (!(result instanceof JobFile.Result.Good file)) {
      throw new IllegalArgumentException(text + ": " + result);
    }
    return new JobChange(
        file.spec().name(),
        0,
        new JobDefinition(
            file.spec(), 0, file.schedule(), file.alerts(), text, "", "", file.metadata()));
  }

  /** Computes the next scheduled times, as the leader does. */
  private void plan() {
    for (Plan plan : state.plans().needsTicks(Integer.MAX_VALUE)) {
      var found = new ScheduleTimes(plan.schedule()).next(plan, state.clockMs(), 8);
      apply(
          new ScheduleCommand.PlanTicks(
              plan.job(), plan.knownMs(), found.ticks(), found.untilMs()));
    }
  }

  /** Passes five minutes, and ends the runs that are due. */
  public void poll(boolean fails) {
    pass(state.clockMs() + WINDOW_MS);
    plan();
    apply(new ClusterCommand.PassTime());
    endRuns(() -> fails);
  }

  public void assign() {
    AssignmentPlanner.assignAll(state, new AttemptCommand.FillSlots(List.of(WORKER)), this::apply);
  }

  /** The number of changes to the state so far. */
  public long events() {
    return events;
  }

  public void endRuns(BooleanSupplier fails) {
    while (true) {
      assign();
      List<Run> running =
          state.worker(WORKER).orElseThrow().held().stream().map(state::run).toList();
      if (running.isEmpty()) {
        return;
      }
      for (Run run : running) {
        var key = run.key(0, run.task(0).live().orElseThrow());
        Outcome outcome = Outcome.exited(fails.getAsBoolean() ? 1 : 0);
        apply(new AttemptCommand.ReportEnded(key, outcome, state.clockMs(), 0));
      }
    }
  }

  private void pass(long untilMs) {
    clockMs = Math.max(clockMs, untilMs);
    apply(new ClusterCommand.PassTime());
  }

  /** Applies a command that must not be rejected. */
  public Decision apply(Command command) {
    Decision decision = state.apply(state.index() + 1, ++clockMs, command);
    if (decision instanceof Decision.Rejected) {
      throw new IllegalStateException(command + ": " + decision);
    }
    if (decision instanceof Decision.Accepted accepted) {
      events += accepted.events().size();
      finished.addAll(accepted.ended());
    }
    return decision;
  }
}
