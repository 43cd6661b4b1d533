package dev.signalbox.sim;

import dev.signalbox.core.dataset.Announcement;
import dev.signalbox.core.dataset.BlockedWaits;
import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DataWindow;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs, changes and pauses {@link DatasetJobs}, and sends and resends external dataset updates.
 * Once faults stop, it only resumes jobs and unblocks those that wait for a failed run.
 */
final class DatasetClients {
  private static final int LIVE_RUNS_MAX = 8;
  private static final int DAYS = 6;
  private static final long DAY_MS = 86_400_000;
  private static final List<String> JOBS =
      Stream.concat(DatasetJobs.PRODUCERS.stream(), DatasetJobs.CONSUMERS.stream()).toList();
  private final World world;
  private final Checker checker;
  private final Supplier<? extends Served> server;
  private final Bug bug;
  private final DatasetJobs jobs;
  private final List<Announcement> sent = new ArrayList<>();

  /**
   * The chance that an update has a time window. Often 1, because a single update without a window
   * marks the dataset complete for all windows.
   */
  private final double windowProbability;

  DatasetClients(World world, Checker checker, Supplier<? extends Served> server, Bug bug) {
    this.world = world;
    this.checker = checker;
    this.server = server;
    this.bug = bug;
    jobs = new DatasetJobs(world);
    windowProbability = world.pick(List.of(0.0, 0.8, 1.0, 1.0));
  }

  void begin() {
    world.after(
        1 + world.below(150),
        () -> {
          if (server.get().ready()) {
            act(checker.reference());
          }
          begin();
        });
  }

  private void act(State state) {
    if (!world.faultsOn()) {
      JOBS.stream()
          .filter(state.jobs()::isPaused)
          .forEach(job -> propose(new RegistryCommand.PauseJob(job, false)));
      var release = new DatasetRequest.Release(world.pick(DatasetJobs.CONSUMERS), null, false);
      if (state.liveRuns() == 0 && !BlockedWaits.preview(state, release, _ -> true).isEmpty()) {
        propose(new ChangeDatasets(release));
      }
    } else if (!state.level().has(Feature.DATASETS)) {
      propose(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    } else if (state.jobs().all().size() < JOBS.size()) {
      change(state, JOBS.stream().filter(job -> state.jobs().get(job).isEmpty()).toList());
    } else if (world.chance(0.3)) {
      intervene(state, world.pick(DatasetJobs.CONSUMERS));
    } else if (state.liveRuns() < LIVE_RUNS_MAX && world.chance(0.5)) {
      run(state, world.pick(DatasetJobs.PRODUCERS));
    } else {
      update();
    }
  }

  private void intervene(State state, String consumer) {
    switch (world.below(12)) {
      case 0, 1, 2 -> change(state, List.of(world.pick(JOBS)));
      case 3, 4, 5 ->
          propose(new RegistryCommand.PauseJob(consumer, !state.jobs().isPaused(consumer)));
      case 6 -> propose(new ChangeDatasets(new DatasetRequest.Discard(consumer)));
      case 7 -> run(state, consumer);
      case 8 -> backfill(world.pick(DatasetJobs.PRODUCERS));
      default -> {
        if (state.liveRuns() > 0) {
          markOrCancel(world.pick(List.copyOf(state.runs().values())));
        }
      }
    }
  }

  private void markOrCancel(Run run) {
    propose(
        world.chance(0.3)
            ? new RunCommand.CancelRun(run.id(), StopCause.CANCEL, "cancelled")
            : new RunCommand.MarkTask(
                run.id(), world.pick(run.spec().tasks()).name(), TaskState.SUCCEEDED, "marked"));
  }

  private void change(State state, List<String> names) {
    List<JobChange> changes = new ArrayList<>();
    for (String name : names) {
      int version = state.jobs().get(name).map(job -> job.latest().number()).orElse(0);
      changes.add(
          new JobChange(name, version, (version > 0 && world.chance(0.2)) ? null : jobs.job(name)));
    }
    propose(new RegistryCommand.ChangeJobs(changes, "user"));
  }

  private void run(State state, String name) {
    RegisteredJob job = state.jobs().get(name).orElseThrow();
    Map<String, String> params = window().<Map<String, String>>map(Tick::params).orElse(Map.of());
    propose(
        new RunCommand.SubmitRun(
            new Submission(job.spec(), params, 0, 0, Cause.MANUAL, "")
                .withOrigin(Origin.ofVersion(job.latest().number()))));
  }

  private void backfill(String job) {
    int first = world.below(DAYS - 1);
    var order = new BackfillOrder("", job, "", 1, true, List.of(day(first), day(first + 1)));
    propose(
        new ScheduleCommand.BeginBackfill(
            job.equals(DatasetJobs.PRODUCERS.getFirst()) ? order.withTriggers() : order));
  }

  private void update() {
    boolean repeats = !sent.isEmpty() && world.chance(0.3);
    if (!repeats) {
      sent.add(
          new Announcement(
              world.pick(DatasetJobs.SOURCES),
              window().map(DataWindow::new).orElse(null),
              Map.of("id", "u" + sent.size())));
    }
    Announcement content = repeats ? world.pick(sent) : sent.getLast();
    String id = bug == Bug.UPDATE_WITHOUT_ID ? "" : DatasetRules.id(content);
    var _ =
        server
            .get()
            .node()
            .commands()
            .propose(new ChangeDatasets(new DatasetRequest.Announce(content, "user", id)))
            .thenAccept(
                decision -> {
                  if (!(decision instanceof Decision.Rejected)) {
                    checker.datasets().acknowledged(content);
                  }
                });
  }

  private Optional<Tick> window() {
    return world.chance(windowProbability) ? Optional.of(day(world.below(DAYS))) : Optional.empty();
  }

  /** A past day's window, starting at midnight or 01:00. Both must count as the same day. */
  private Tick day(int number) {
    long fromMs = (10_000 + number) * DAY_MS + world.below(2) * 3_600_000L;
    return new Tick(fromMs + DAY_MS, fromMs, 0);
  }

  private void propose(Command command) {
    var _ = server.get().node().commands().propose(command);
  }
}
