package dev.signalbox.server.raft.replica;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.compat.FirstRelease;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.run.Requeue;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunReport;
import dev.signalbox.core.run.StrictRuns;
import dev.signalbox.core.run.TaskRef;
import dev.signalbox.core.run.TraceContext;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.jobfile.FileWatcher;
import dev.signalbox.jobfile.ListedAssets;
import dev.signalbox.worker.session.WorkerPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A worker that this server sends effects (instructions from the state machine) to: its own, or a
 * connected one. Guarded by the replica's lock.
 */
public final class AttachedWorker {
  private static final String ATTEMPT_NUMBER = "SIGNALBOX_ATTEMPT_NUMBER";

  /**
   * What tasks can refer to outside the cluster.
   *
   * @param webUi its URL, which ends with a slash; read under the replica's lock
   * @param tracing whether the spans of attempts are exported
   */
  public record Links(Supplier<String> webUi, boolean tracing) {}

  private final WorkerId id;
  private final WorkerPort port;
  private final LongSupplier nanos;
  private final Consumer<WorkerPort.Held> handedOver;
  private final Supplier<Links> links;
  private final ListedAssets listedAssets = new ListedAssets();
  private boolean begun;

  /**
   * When the worker's lease ends, on the boot-time clock. Null during a log replay, so that old
   * start and stop instructions are not sent again.
   */
  private @Nullable Long leaseEndNs;

  AttachedWorker(
      WorkerId id,
      WorkerPort port,
      LongSupplier nanos,
      Consumer<WorkerPort.Held> handedOver,
      Supplier<Links> links) {
    this.links = links;
    this.handedOver = handedOver;
    this.id = id;
    this.port = port;
    this.nanos = nanos;
  }

  WorkerId id() {
    return id;
  }

  /** Sends the worker no instructions until its next lease, because the log is being replayed. */
  void forgetLease() {
    leaseEndNs = null;
  }

  /**
   * Extends the worker's lease to start and run attempts. The state must be at least as new as the
   * leader's was when it granted the lease, so that no attempt assigned here can have moved to
   * another worker.
   *
   * @param untilNs a time of {@code ServerClocks.leaseNanos}
   */
  void mayWork(long untilNs, State state) {
    boolean worked = mayStart();
    leaseEndNs = untilNs;
    port.renew(untilNs);
    if (!begun) {
      begun = true;
      List<WorkerPort.Held> held = held(state);
      held.forEach(handedOver);
      port.begin(held);
      state.dueEffects(id).stream()
          .filter(Effect.StopAttempt.class::isInstance)
          .forEach(stop -> deliver(stop, state));
    } else if (!worked) {
      state.dueEffects(id).forEach(effect -> deliver(effect, state));
    }
  }

  private boolean mayStart() {
    Long end = leaseEndNs;
    return end != null && (end == Long.MAX_VALUE || nanos.getAsLong() < end);
  }

  /** Sends a chunk of input to one of the worker's attempts. Thread-safe. */
  public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
    return port.input(key, part);
  }

  /** Delivers a state machine instruction if it is addressed to this worker. */
  void deliver(Effect effect, State state) {
    if (leaseEndNs == null || !effect.worker().equals(id)) {
      return;
    }
    switch (effect) {
      case Effect.StartAttempt start -> {
        if (mayStart()) {
          assigned(start.key(), start.task(), state).ifPresent(handedOver.andThen(port::start));
        }
      }
      case Effect.StopAttempt stop -> port.stop(stop);
      case Effect.ForgetAttempt forget -> port.forget(forget.key());
    }
  }

  private List<WorkerPort.Held> held(State state) {
    return state.worker(id).stream()
        .flatMap(worker -> worker.held().stream())
        .map(ref -> held(ref, state))
        .toList();
  }

  WorkerPort.Held held(TaskRef ref, State state) {
    AttemptKey key = liveKey(ref, state);
    return held(key, state.run(key.run()).orElseThrow(), ref.task(), state);
  }

  static AttemptKey liveKey(TaskRef ref, State state) {
    Run run = state.run(new RunId(ref.run())).orElseThrow();
    return run.key(ref.task(), run.liveAttempt(ref.task()));
  }

  private WorkerPort.Held held(AttemptKey key, Run run, int task, State state) {
    Run given =
        state.levels().of(run.id()).has(Feature.REFERENCES)
            ? run
            : FirstRelease.withLiteralReferences(run);
    FilePlan files =
        state.levels().of(run.id()).has(Feature.FILES)
            ? FilePlan.of(run, task, state.jobs(), listedAssets)
            : FilePlan.NONE;
    var policy = NamespacePolicy.effective(state.auth(), TaskSecrets.namespaceOf(run, task));
    TaskSecrets secrets = TaskSecrets.of(given, task, state.values()).at(state.level());
    return new WorkerPort.Held(
        key,
        given,
        task,
        secrets,
        files,
        policy,
        state.level().has(Feature.LOG_TIMES),
        environment(run, task, state),
        !secrets.identity(run.taskSpec(task)).isNone()
            || !secrets.locations().isEmpty()
            || secrets.looksUp(run.taskSpec(task)));
  }

  private Map<String, String> environment(Run run, int task, State state) {
    Map<String, String> environment =
        new TreeMap<>(TaskVariables.current(run, task, state.values()));
    TaskSpec spec = run.taskSpec(task);
    boolean isProcess =
        spec.action() instanceof Action.Program
            && !(spec.action() instanceof Action.Database)
            && spec.container().isNone();
    String ui = isProcess ? links.get().webUi().get() : "";
    if (!ui.isEmpty()) {
      environment.put("SIGNALBOX_RUN_URL", ui + "runs/" + run.id());
    }
    if (RunReport.mayReadUrl(run, task)) {
      environment.put(RunReport.UI_VARIABLE, links.get().webUi().get());
    }
    if (state.level().has(Feature.LARGE_LISTS)) {
      boolean patches = state.level().has(Feature.STATE_PATCHES);
      environment.put(OutputPlan.VARIABLE, OutputPlan.of(run, task).withPatches(patches).encode());
    }
    boolean takesVariables =
        spec.action() instanceof Action.Program && !(spec.action() instanceof Action.Database);
    if (takesVariables && !spec.env().containsKey(TraceContext.VARIABLE)) {
      // Without exported spans, those of the task would lack their parent.
      (links.get().tracing()
              ? Optional.of(TraceContext.of(run, run.liveAttempt(task)))
              : TraceContext.parentOf(run))
          .ifPresent(context -> environment.put(TraceContext.VARIABLE, context.toString()));
    }
    long number = Requeue.programNumber(run.task(task));
    if (number != run.task(task).attempts().size()
        && takesVariables
        && !spec.env().containsKey(ATTEMPT_NUMBER)) {
      environment.put(ATTEMPT_NUMBER, Long.toString(number));
    }
    KnownFiles.of(run, task, () -> watchedFor(run, state))
        .ifPresent(all -> environment.put(KnownFiles.VARIABLE, all.encode()));
    ReplicaOrder.of(state, run, task)
        .ifPresent(order -> environment.put(ReplicaOrder.VARIABLE, order.encode()));
    ViewOrder.of(state, run, task)
        .ifPresent(order -> environment.put(ViewOrder.VARIABLE, order.encode()));
    Strictness strictness = StrictRuns.of(run, task);
    if (!strictness.isNone()) {
      environment.put(Strictness.VARIABLE, strictness.toString());
    }
    addRules(spec, state, environment);
    return environment;
  }

  private static String watchedFor(Run run, State state) {
    return state
        .jobs()
        .get(FileWatcher.nameFor(run.spec().name()))
        .map(watcher -> FileWatcher.patternOf(watcher.spec()))
        .orElse("");
  }

  private static void addRules(TaskSpec spec, State state, Map<String, String> environment) {
    JobRules rules = state.levels().rulesOf(spec);
    if (rules != JobRules.UNSET) {
      environment.put(JobRules.VARIABLE, rules.toString());
    }
    JobOrigin origin = state.levels().originOf(spec);
    if (origin != JobOrigin.CURRENT) {
      environment.put(JobOrigin.VARIABLE, origin.toString());
    }
  }

  /** Empty unless the attempt is still to be started: the same entry may have ended it. */
  private Optional<WorkerPort.Held> assigned(AttemptKey key, int task, State state) {
    return state
        .run(key.run())
        .filter(
            run ->
                run.task(task)
                    .live()
                    .filter(a -> a.fence() == key.fence() && a.state() == AttemptState.ASSIGNED)
                    .isPresent())
        .map(run -> held(key, run, task, state));
  }
}
