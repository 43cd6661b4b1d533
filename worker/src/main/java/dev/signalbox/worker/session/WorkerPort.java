package dev.signalbox.worker.session;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.Run;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** What the leader tells a worker. Each call returns at once; each may be repeated. */
public interface WorkerPort {
  /**
   * An attempt that the state says the worker holds, with the secrets that its task names.
   *
   * @param environment variables that only a server knows, in which no reference is replaced
   * @param needsCredentials whether it must get {@link Credentials} before it starts
   */
  record Held(
      AttemptKey key,
      Run run,
      int task,
      TaskSecrets secrets,
      FilePlan files,
      NamespacePolicy policy,
      boolean logTimes,
      Map<String, String> environment,
      boolean needsCredentials) {
    JobRules rules() {
      return JobRules.in(environment);
    }

    /** Below level 6, the task itself cannot say that it has the rules of 0.4. */
    Resolver resolver() {
      return JobRules.of(run.taskSpec(task)) == JobRules.UNSET
          ? run.resolver(task, rules().limit(FeatureLevel.CURRENT))
          : run.resolver(task);
    }
  }

  /**
   * The worker begins: it finds what it had started before, and reports. Called once before others.
   */
  void begin(List<Held> held);

  /**
   * What it has may go on until this time of {@code BootClock}; {@link Long#MAX_VALUE} for no end.
   */
  void renew(long endNs);

  void start(Held attempt);

  void stop(Effect.StopAttempt stop);

  void forget(AttemptKey key);

  /** Gives a live attempt a part of its input. Completes when there is room; maybe never. */
  CompletionStage<InputTaken> input(AttemptKey key, InputPart part);
}
