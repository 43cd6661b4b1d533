package dev.signalbox.core.state;

import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.auth.AuthRecord;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.queue.NamespaceLine;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.Backfill;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What is asked of the state machine. What comes of it is decided when it is applied, on every node
 * alike.
 */
public sealed interface Command {
  /** The command inside a {@link Forwarded}; any other command is returned as it is. */
  default Command unwrapped() {
    return this;
  }

  /**
   * A command that a server has sent to the leader. It takes effect once, however often it is sent.
   *
   * @param sender identifies one process of that server
   * @param sequence numbers the sender's commands
   * @param oldestPending the sender no longer waits for any command with a lower number
   */
  record Forwarded(long sender, long sequence, long oldestPending, Command command)
      implements Command {
    /** The most that the wrapper adds to the encoded command. */
    public static final int OVERHEAD_BYTES = 32;

    public Forwarded {
      if (command instanceof Forwarded || oldestPending < 0 || sequence < oldestPending) {
        throw new IllegalArgumentException("an invalid forwarded command");
      }
    }

    @Override
    public Command unwrapped() {
      return command;
    }
  }

  /** A client wants a run. */
  record SubmitRun(Submission submission) implements Command {
    public SubmitRun {
      submission = submission.brief();
    }
  }

  /** A client, or a lease that ran out, wants a run to stop. */
  record CancelRun(RunId run, StopCause cause, String message) implements Command {
    public CancelRun {
      if (!cause.requested()) {
        throw new IllegalArgumentException("a cancellation has a cause");
      }
      message = Bounds.message(message);
    }
  }

  /** Somebody decides for a task that has not begun: it is taken as skipped, or as done. */
  record MarkTask(RunId run, String task, TaskState state, String message) implements Command {
    public MarkTask {
      if (state != TaskState.SKIPPED && state != TaskState.SUCCEEDED) {
        throw new IllegalArgumentException("nobody can mark a task as " + state);
      }
      message = Bounds.message(message);
    }
  }

  /**
   * The leader places a task; {@code attempt} is the number it will get, so that a repeat changes
   * nothing.
   */
  record AssignAttempt(RunId run, int task, int attempt, WorkerId worker) implements Command {}

  /**
   * The leader lets workers take what is next, as far as they have free slots. It closes entries
   * whose commands may have made something ready, so that this starts without an entry of its own.
   */
  record FillSlots(List<WorkerId> workers) implements Command {
    public FillSlots {
      workers = List.copyOf(workers);
    }
  }

  /** The same as {@link FillSlots} with all other registered workers, sorted by id. */
  record FillSlotsExcept(List<WorkerId> excluded) implements Command {
    public FillSlotsExcept {
      excluded = List.copyOf(excluded);
    }
  }

  /** A worker reports why an attempt does not run yet. */
  record ReportWaiting(AttemptKey key, String why) implements Command {
    public ReportWaiting {
      why = Bounds.message(why);
    }
  }

  /** A worker reports the child tasks of a live attempt that have changed. */
  record ReportChildren(AttemptKey key, List<ChildTask> children) implements Command {
    public ReportChildren {
      children = List.copyOf(children);
    }
  }

  /** A worker reports that an attempt runs. */
  record ReportStarted(AttemptKey key, long startedMs) implements Command {}

  /**
   * A worker reports that an attempt has ended and nothing of it is alive.
   *
   * @param startedMs when it began to run, if that is known and was perhaps not reported; else 0
   * @param random 0 to 1, for the jitter of a retry
   */
  record ReportEnded(
      AttemptKey key, Outcome outcome, long startedMs, double random, DatasetReport datasets)
      implements Command {
    public ReportEnded(AttemptKey key, Outcome outcome, long startedMs, double random) {
      this(key, outcome, startedMs, random, DatasetReport.NONE);
    }

    /** For a cluster or server below level 4. */
    public ReportEnded withoutOutputBytes() {
      return new ReportEnded(key, outcome.withOutputBytes(0), startedMs, random, datasets);
    }
  }

  /** Time has passed: what is due by the entry's time is done. */
  record PassTime() implements Command {}

  /**
   * The wall clock was set, or the machine has slept: it is now so far ahead of the time of
   * entries, behind if negative. What has begun to wait for a time waits as long as before.
   */
  record SetClock(long aheadMs) implements Command {}

  /** A worker is here, with so many slots, and what tasks may ask for. */
  record RegisterWorker(WorkerId worker, int slots, List<String> labels) implements Command {
    /** Of those that are part of a server and have no label of their own. */
    static final List<String> SERVER = List.of(Labels.SERVER);

    public RegisterWorker {
      labels = List.copyOf(labels);
    }

    public RegisterWorker(WorkerId worker, int slots) {
      this(worker, slots, SERVER);
    }
  }

  /** A worker has checked what the policies need of its machine. */
  record ReportCapabilities(WorkerId worker, Capabilities capabilities) implements Command {}

  /** Retention has deleted runs, so their output no longer counts for quotas. */
  record ExpireOutput(StoredOutput.Expiry expiry) implements Command {}

  /** A worker is gone and its leases are over: its attempts are LOST. */
  record LoseWorker(WorkerId worker, double random, boolean handsOverPods) implements Command {
    /** As older logs have it, whose replay must decide as it did then: pods are lost, too. */
    public LoseWorker(WorkerId worker, double random) {
      this(worker, random, false);
    }
  }

  /** Somebody wants kept jobs to be like this, all of them or none. */
  record ChangeJobs(List<JobChange> changes, String author) implements Command {
    public ChangeJobs {
      changes = List.copyOf(changes);
      author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
    }

    /** Whether any is kept, new or changed. */
    public boolean keeps() {
      return changes.stream().anyMatch(change -> change.definition() != null);
    }

    /** How many of them are new. */
    public long added() {
      return changes.stream().filter(c -> c.version() == 0 && c.definition() != null).count();
    }
  }

  /** Pauses or resumes a job. With {@code skipMissed}, a resumed job runs no time of the past. */
  record PauseJob(String job, boolean paused, boolean skipMissed) implements Command {
    public PauseJob {
      skipMissed = skipMissed && !paused;
    }

    public PauseJob(String job, boolean paused) {
      this(job, paused, false);
    }
  }

  /**
   * The leader has found the ticks of a schedule that come next.
   *
   * @param afterMs up to where they were known: else they are of an older schedule
   * @param untilMs no other tick is up to here
   */
  record PlanTicks(String job, long afterMs, List<Tick> ticks, long untilMs) implements Command {
    public PlanTicks {
      ticks = List.copyOf(ticks);
    }
  }

  /** The leader records the rules of a schedule's time zone. */
  record SetTimeZone(TimeZoneRules zone) implements Command {}

  /** Somebody wants a job's past ticks to run. */
  record BeginBackfill(BackfillOrder order) implements Command {}

  /** A backfill is to wait, to go on, or to end. */
  record ControlBackfill(long backfill, Backfill.Action action) implements Command {}

  /**
   * Somebody sets a secret or a variable of a namespace, or deletes it.
   *
   * @param text of a secret its sealed form; null if it is to go
   */
  record ShareValue(SharedValue.Kind kind, String name, @Nullable String text, String author)
      implements Command {
    public ShareValue {
      FullName.require("value", name);
      author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
    }
  }

  /**
   * Replaces the ciphertext of a secret, or of its retired values, after a key rotation.
   *
   * @param version of the value that was read. If it has changed since, nothing happens
   */
  record ReencryptValue(SharedValue.Kind kind, String name, String version, String text)
      implements Command {}

  /** The configuration has these ways to people. */
  record ConfigureAlerts(List<AlertChannel> channels) implements Command {
    public ConfigureAlerts {
      channels = List.copyOf(channels);
    }
  }

  /**
   * The leader has tried to send a message.
   *
   * @param number of the message
   * @param error why it was not taken; empty if it was
   */
  record AlertTried(String channel, long number, String error) implements Command {
    public AlertTried {
      error = Bounds.message(error);
    }
  }

  /**
   * A queue is as the configuration says, unless somebody has set it otherwise; concurrency 0
   * removes it once it is empty.
   */
  record ConfigureQueue(String name, int concurrency) implements Command {}

  /** The configuration says where tasks run that do not say it themselves. */
  record ConfigureEngines(DefaultEngines engines) implements Command {}

  /** Somebody says how many turns a namespace has for each one of a namespace that weighs 1. */
  record WeighNamespace(String name, int weight) implements Command {
    public WeighNamespace {
      Bounds.requireName("namespace", name);
      if (weight < 1 || weight > NamespaceLine.WEIGHT_MAX) {
        throw new IllegalArgumentException("a namespace of weight " + weight);
      }
    }
  }

  /** Somebody makes a queue or changes it; concurrency 0 deletes it, if no run is in it. */
  record SetQueue(String name, int concurrency) implements Command {
    public SetQueue {
      FullName.require("queue", name);
    }
  }

  /** Every server and worker supports this level: it applies from the next command on. */
  record RaiseLevel(FeatureLevel level) implements Command {}

  /** A server or worker is to get no new tasks, or to get them again. */
  record DrainWorker(WorkerId worker, boolean drained) implements Command {}

  /** The leader records the longest lease that a worker may hold. */
  record SetLease(long leaseMs) implements Command {}

  /** The leader finds that a server is down, or no longer down. */
  record ReportServer(String server, boolean down, String detail) implements Command {
    public ReportServer {
      detail = Bounds.message(detail);
    }
  }

  /**
   * Replaces auth records atomically, unless one of them has changed since it was read.
   *
   * @param before the records to remove or replace, as the sender has seen them
   * @param after the new records; each one's key must be free, or among {@code before}
   */
  record ChangeAuth(List<AuthRecord> before, List<AuthRecord> after) implements Command {
    public ChangeAuth {
      before = List.copyOf(before);
      after = List.copyOf(after);
    }
  }

  /** Creates or resizes a pool. With 0 slots none of its tasks start, and -1 deletes it. */
  record SetPool(String name, int slots) implements Command {
    public SetPool {
      FullName.require("pool", name);
      if (slots < -1 || slots > PoolUse.SLOTS_MAX) {
        throw new IllegalArgumentException("a pool of " + slots + " slots");
      }
    }
  }

  /** Approves or rejects an open approval. */
  record AnswerApproval(
      RunId run,
      String task,
      boolean approved,
      Map<String, String> inputs,
      String by,
      String reason)
      implements Command {
    public AnswerApproval {
      inputs = Bounds.copy(inputs);
      by = Bounds.message(by);
      reason = Bounds.message(reason);
    }
  }

  /** A user changes these values of a task's state, or deletes all of it if there are none. */
  record SetTaskState(StateKey key, Map<String, String> values, String author) implements Command {
    public SetTaskState {
      FullName.require("job", key.job());
      values = Bounds.copy(values);
      author = Bounds.cut(author, Bounds.NAME_CHARS_MAX);
    }
  }

  /** Adds a note, or deletes it if its text is empty. */
  record ChangeNote(RunNote note) implements Command {}

  record ChangeDatasets(DatasetRequest request) implements Command {}

  /** Starts or stops collecting OpenLineage events. */
  record EnableLineage(boolean enabled) implements Command {}

  /**
   * The OpenLineage events before this number are done. If {@code dropped}, the last of them was
   * given up.
   */
  record LineageSent(long next, boolean dropped) implements Command {}
}
