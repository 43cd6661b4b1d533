package dev.signalbox.sim;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueEvent;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.RunQueue;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.state.State;
import dev.signalbox.core.state.StateCodec;
import dev.signalbox.core.submission.RunCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Checks the simulation's invariants. Applies each log entry once, in order, to a reference state,
 * and compares the behaviour of the server, clients and executor with it.
 */
final class Checker implements SimLog.Witness {
  private final World world;
  private final Places places = new Places();
  private final SimOutputs outputs = new SimOutputs();
  private final TickRules ticks = new TickRules();
  private final LimitRules limits = new LimitRules();
  private final RunInvariants rules;
  private final FlowRules flow = new FlowRules(this::truth);
  private final QuotaRules quotas = new QuotaRules(this::truth);
  private final Workload workload;
  private final State reference = new State(FeatureLevel.L2);
  private final DatasetRules datasets = new DatasetRules(reference, this::truth);
  private final Map<RunId, Run> ended = new LinkedHashMap<>();
  private final Map<RunId, Submission> acknowledged = new LinkedHashMap<>();

  /** The reference state's hash by log index. Null unless a cluster is simulated. */
  private @Nullable Map<Long, Long> hashes;

  /** The attempts whose outputs have a copy on another machine. */
  private final Set<AttemptKey> copied = new HashSet<>();

  private final Set<String> values = new HashSet<>();

  private long index;

  Checker(World world, Workload workload) {
    this.workload = workload;
    this.world = world;
    rules = new RunInvariants(world, places);
  }

  DatasetRules datasets() {
    return datasets;
  }

  Set<String> cases() {
    return switch (workload) {
      case DATASETS -> datasets.cases();
      case QUOTAS -> quotas.cases();
      case RUNS, FLOW -> flow.cases();
    };
  }

  FlowRules flow() {
    return flow;
  }

  /** The state after all durable entries. */
  State reference() {
    return reference;
  }

  Places places() {
    return places;
  }

  SimOutputs outputs() {
    return outputs;
  }

  /** Starts recording state hashes for {@link #sameState}. */
  void compareStates() {
    hashes = new HashMap<>();
  }

  /** Checks that a server's snapshot equals the reference state at the same log index. */
  void sameState(long at, Path dir) {
    if (hashes != null) {
      try {
        Violation.unless(
            hash(Files.readAllBytes(dir.resolve("state.bin"))) == hashes.getOrDefault(at, 0L),
            "I10",
            "a member's state is not that of the others at entry ",
            at);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static long hash(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }

  private byte[] state() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      StateCodec.copy(reference).write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  // ---- the log -------------------------------------------------------------------------------

  @Override
  public void applying(long entryIndex, byte[] entry) {
    if (entryIndex <= index) {
      return;
    }
    index = entryIndex;
    world.trace("entry", entryIndex, hash(entry));
    Entry read = Entry.decode(entry);
    for (Command command : read.commands()) {
      Decision decision = reference.apply(entryIndex, read.timeMs(), command);
      if (decision instanceof Decision.Accepted accepted) {
        world.trace("  accepted", new TracedCommand(command));
        accepted(accepted, command instanceof AttemptCommand.LoseWorker);
        if (hashes != null && command.unwrapped() instanceof AttemptCommand.ReportEnded end) {
          Violation.unless(
              copied.contains(end.key()), "copy", end.key(), " ends, and its output has no copy");
        }
      } else {
        world.trace("  refused", new TracedCommand(command));
      }
      if (workload == Workload.FLOW) {
        flow.applied(command, decision);
      } else if (workload == Workload.DATASETS) {
        datasets.applied(command, decision);
      } else if (workload == Workload.QUOTAS) {
        quotas.applied(reference, decision);
      }
    }
    if (hashes != null) {
      hashes.put(entryIndex, hash(state()));
    }
  }

  /**
   * A command's short form for the trace. Only its type is hashed, because the trace already covers
   * the entry's bytes.
   */
  private record TracedCommand(Command command) {
    @Override
    public int hashCode() {
      return command.getClass().getSimpleName().hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof TracedCommand told && told.command.equals(command);
    }

    @Override
    public String toString() {
      return command.unwrapped() instanceof RunCommand.SubmitRun submit
          ? "SubmitRun " + submit.submission().requestId()
          : command.toString();
    }
  }

  private void accepted(Decision.Accepted accepted, boolean workerLost) {
    accepted.ended().forEach(run -> ended.put(run.id(), run));
    Set<RunId> changed = new LinkedHashSet<>();
    for (Event event : accepted.events()) {
      ticks.happened(event);
      if (event instanceof ValueEvent.ValueShared(SharedValue value)) {
        Violation.unless(values.add(value.text()), "I13", "a write is applied twice: ", value);
      }
      if (event instanceof Event.OfRun(RunEvent ofRun)) {
        changed.add(ofRun.run());
        if (ofRun instanceof RunEvent.RunStarted started) {
          begins(truth(started.run()));
        }
      }
    }
    ticks.check(reference.backfills());
    for (RunId id : changed) {
      rules.changed(truth(id), workerLost);
    }
    for (WorkerSlots worker : reference.workers()) {
      Violation.unless(
          worker.taken() <= worker.slots(),
          "I8",
          "worker ",
          worker.id(),
          " holds ",
          worker.taken());
    }
  }

  /**
   * Checks that a run that has just started has no paused job and exceeds no limit. No command both
   * starts a run and pauses its job, so the state after the command suffices.
   */
  private void begins(Run run) {
    boolean ofARegisteredJob = run.submission().origin().version() > 0;
    Violation.unless(
        !ofARegisteredJob || !reference.jobs().isPaused(run.spec().name()),
        "pause",
        run.id(),
        " begins, and its job is paused");
    if (run.state() == RunState.RUNNING) {
      // Checked only when a run starts, because lowering a limit does not stop running runs.
      RunQueue queue = reference.queue(run.spec().queue()).orElseThrow();
      Violation.unless(
          queue.running() <= queue.concurrency(),
          "I8",
          "queue ",
          queue.name(),
          " runs ",
          queue.running());
      // Skip the fairness and job limit checks in the quota workload. The scheduler rightly passes
      // over a namespace that is at its quota, which would look like starvation.
      if (workload != Workload.QUOTAS) {
        limits.begun(
            run, reference.runs().values().stream().filter(r -> !reference.held(r)).toList());
      }
    }
  }

  @Override
  public void caughtUp(Path dir) {
    try {
      byte[] is = Files.readAllBytes(dir.resolve("state.bin"));
      Violation.unless(
          Arrays.equals(is, state()),
          "I10",
          "the node's state is not what the log gives at entry ",
          index);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    acknowledged.forEach(
        (id, submission) -> {
          Violation.unless(
              reference.run(id).isPresent() || ended.containsKey(id),
              "I1",
              id,
              " was acknowledged and is lost");
          Violation.unless(
              unmarked(truth(id).submission()).equals(unmarked(submission)),
              "I1",
              id,
              " is another submission now");
        });
  }

  @Override
  public void leads(boolean now) {
    rules.leads(now);
  }

  // ---- clients -------------------------------------------------------------------------------

  void acknowledged(RunId id, Submission submission) {
    acknowledged.put(id, submission);
  }

  void fetched(RunId id) {
    rules.fetched(id);
  }

  /** Records that a client will fetch this run often enough to avoid its fetch timeout. */
  void fetchedRegularly(RunId id) {
    rules.fetchedRegularly(id);
  }

  // ---- the executor --------------------------------------------------------------------------

  void starting(AttemptKey key, List<AttemptKey> living) {
    Violation.unless(
        living.size() < SimServer.SETTINGS.worker().slots(),
        "I8",
        living.size(),
        " live when ",
        key);
    for (AttemptKey other : places.living()) {
      Violation.unless(
          !other.run().equals(key.run()) || !other.task().equals(key.task()),
          "I3",
          other,
          " lives when ",
          key,
          " starts");
    }
    Run run = truth(key.run());
    int task = run.spec().indexOf(key.task());
    boolean assigned =
        run.task(task).attempts().stream()
            .anyMatch(
                a ->
                    a.number() == key.number()
                        && a.fence() == key.fence()
                        && a.state() != AttemptState.LOST);
    Violation.unless(assigned, "I6", key, " starts, and was never assigned or is lost");
  }

  /** Records that the attempt's output has a copy on another machine. */
  void copied(AttemptKey key) {
    copied.add(key);
  }

  /** Returns the live attempt of the same task, or {@code key} if there is none. */
  AttemptKey liveKey(AttemptKey key) {
    if (reference.run(key.run()).isEmpty()) {
      return key;
    }
    Run run = truth(key.run());
    int task = run.spec().indexOf(key.task());
    return run.task(task).live().map(attempt -> run.key(task, attempt)).orElse(key);
  }

  // ---- the end -------------------------------------------------------------------------------

  int live() {
    return reference.liveRuns();
  }

  /** Whether a run or a process is live, or a run is still to start. */
  boolean busy() {
    return live() > 0
        || !places.living().isEmpty()
        || (workload == Workload.DATASETS && datasets.expectsRuns());
  }

  int endedRuns() {
    return ended.size();
  }

  /** The number of nested jobs in the finished runs. */
  int endedNestedJobs() {
    return ended.values().stream()
        .mapToInt(
            run ->
                (int)
                    IntStream.range(0, run.tasks().size())
                        .filter(task -> RunInvariants.runsJob(run, task))
                        .count())
        .sum();
  }

  private Run truth(RunId id) {
    Run run = ended.get(id);
    return run != null
        ? run
        : reference
            .run(id)
            .orElseThrow(() -> new Violation("I1", id + " is told of, and in no durable entry"));
  }

  /** Checks, after the fault-free final phase, that no run hangs and none is lost. */
  void atEnd(Served node) {
    for (Run run : reference.runs().values()) {
      throw new Violation("liveness", run.id() + " hangs: " + describe(run));
    }
    Violation.unless(places.living().isEmpty(), "liveness", places.living(), " still live");
    for (Run run : ended.values()) {
      Optional<Run> found = node.node().history().find(run.id());
      Violation.unless(
          found.equals(Optional.of(run)), "I1", run.id(), " ended, and history has ", found);
      outputs.check(node.output(), run);
    }
    flow.atEnd();
    datasets.atEnd();
    long count = node.archive().count();
    Violation.unless(
        count == ended.size(), "I10", "history has ", count, " runs of ", ended.size());
  }

  private static String describe(Run run) {
    StringBuilder text = new StringBuilder(run.state() + " stop=" + run.stop());
    for (int task = 0; task < run.tasks().size(); task++) {
      text.append(' ').append(run.taskSpec(task).name()).append('=');
      text.append(run.task(task).state());
      for (Attempt attempt : run.task(task).attempts()) {
        text.append(' ').append(attempt.state());
      }
    }
    return text.toString();
  }

  /**
   * Clears the PREDATES_LEVEL_5 flag. A cluster upgrade sets it on unfinished runs, so it must be
   * ignored when a stored submission is compared with the one that the client sent.
   */
  private static Submission unmarked(Submission run) {
    return run.withFormOf(run.spec().with(TaskOption.PREDATES_LEVEL_5, false));
  }
}
