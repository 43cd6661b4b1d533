package dev.signalbox.core.alert;

import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunState;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The immutable alert state: each channel's pending messages, and the failing jobs. Nothing is
 * recorded if there is no channel. From feature level 7 on, {@code WorkAlerts} decides on the
 * failures of registered jobs.
 */
public final class Alerts {
  public static final Alerts NONE = new Alerts(List.of(), Streaks.NONE, List.of());

  private static final int DETAIL_CHARS_MAX = 500;

  /** Longer, because it includes the question and the command that answers it. */
  private static final int APPROVAL_CHARS_MAX = 2_000;

  /**
   * The most failure streaks tracked per job, one for each backfill or concurrency key. Beyond it
   * the oldest is dropped, so its next failure alerts again.
   */
  private static final int GROUPS_MAX = 1_000;

  public static final String BACKFILL = "backfill ";

  private final List<Outbox> outboxes;
  private final Streaks failing;
  private final List<String> serversDown;

  private Alerts(List<Outbox> outboxes, Streaks failing, List<String> serversDown) {
    this.outboxes = List.copyOf(outboxes);
    this.failing = failing;
    this.serversDown = List.copyOf(serversDown);
  }

  /** Each channel's pending alerts, sorted by channel name. */
  public List<Outbox> outboxes() {
    return outboxes;
  }

  public List<AlertChannel> channels() {
    return outboxes.stream().map(Outbox::channel).toList();
  }

  public Optional<Outbox> outbox(String channel) {
    return outboxes.stream().filter(box -> box.channel().name().equals(channel)).findFirst();
  }

  /** The jobs whose last run has failed. */
  public Collection<Failing> failing() {
    return failing.byName().after("");
  }

  /** When the next message is due, by the Raft log's clock; {@code Long.MAX_VALUE} if none is. */
  public long nextDueMs() {
    long first = failing.firstUntold().map(Failing::dueMs).orElse(Long.MAX_VALUE);
    for (Outbox box : outboxes) {
      first = Math.min(first, box.dueMs());
    }
    return first;
  }

  /** Replaces the channels. Those that remain keep their pending messages. */
  public Alerts configured(List<AlertChannel> channels) {
    if (channels.isEmpty()) {
      return NONE;
    }
    Map<String, Outbox> boxes = new TreeMap<>();
    for (AlertChannel channel : channels) {
      Outbox box = outbox(channel.name()).map(b -> b.as(channel)).orElse(Outbox.of(channel));
      boxes.put(channel.name(), box);
    }
    return new Alerts(List.copyOf(boxes.values()), failing, serversDown);
  }

  /** Forgets the failures of jobs that are no longer registered. */
  public Alerts without(Collection<String> jobs) {
    return jobs.isEmpty()
        ? this
        : with(failing.without(jobs.stream().flatMap(job -> failing.of(job, "")).toList()));
  }

  public Streaks streaks() {
    return failing;
  }

  public Alerts with(Streaks other) {
    return new Alerts(outboxes, other, serversDown);
  }

  /** Updates what the messages that are still open say about the job. */
  public Alerts with(String job, Unresolved now) {
    return changed(box -> box.with(job, now));
  }

  /** Records the end of a run that will not be retried. {@code nowMs} is log entry time. */
  public Alerts ended(Run run, JobRegistry jobs, long nowMs, AlertRules rules) {
    if (outboxes.isEmpty() || run.state() == RunState.CANCELLED) {
      return this;
    }
    boolean failed = run.state() == RunState.FAILED;
    if (run.submission().origin().version() == 0) {
      AlertEvent event = failed ? AlertEvent.FAILURE : AlertEvent.SUCCESS;
      return ofUnregisteredJob(incident(event, run, run.message()), nowMs);
    }
    Optional<RegisteredJob> job = jobs.get(run.spec().name());
    if (job.isEmpty()) {
      // The job was deleted or renamed during the run, so its alert settings are gone. Report only
      // a failure, to the channels that subscribe to its namespace.
      return failed
          ? enqueue(List.of(incident(AlertEvent.FAILURE, run, run.message())), null, nowMs)
          : this;
    }
    Failing newStreak = rules.failureOf(run);
    return failed
        ? failed(run, newStreak, job.get(), nowMs)
        : succeeded(run, newStreak, job.get(), nowMs);
  }

  /**
   * The key by which a job's failures are grouped: the run's backfill or concurrency key. The
   * latter is hashed, because it can be as long as a parameter.
   */
  public static String group(Run run) {
    long backfill = run.submission().origin().backfill();
    if (backfill > 0) {
      return BACKFILL + backfill;
    }
    String key =
        JobParameters.concurrencyKey(run.spec().limits(), run.submission().effectiveParams());
    return key.isEmpty() ? "" : Hashes.sha256Hex(key.getBytes(StandardCharsets.UTF_8));
  }

  /** Records that a running or queued run is late. */
  public Alerts late(Run run, JobRegistry jobs, long nowMs, long clockMs) {
    Incident late = incident(AlertEvent.LATE, run, clockMs, run.message());
    if (run.submission().origin().version() == 0) {
      return ofUnregisteredJob(late, nowMs);
    }
    return jobs.get(run.spec().name()).map(job -> enqueue(List.of(late), job, nowMs)).orElse(this);
  }

  /** Records that a scheduled run is late although it has not been created yet. */
  public Alerts late(RegisteredJob job, String why, long nowMs, long clockMs) {
    return enqueue(List.of(new Incident(AlertEvent.LATE, job.name(), 0, clockMs, why)), job, nowMs);
  }

  /**
   * Records that a task is waiting for approval. Requires {@link Feature#APPROVALS}.
   *
   * @param detail the question, and the command that answers it
   */
  public Alerts approval(Run run, String detail, JobRegistry jobs, long nowMs, long clockMs) {
    Incident open = incident(AlertEvent.APPROVAL, run, clockMs, detail);
    return run.submission().origin().version() == 0
        ? ofUnregisteredJob(open, nowMs)
        : enqueue(List.of(open), jobs.get(run.spec().name()).orElse(null), nowMs);
  }

  /** Records an incident about a job that concerns none of its runs. */
  public Alerts about(RegisteredJob job, Incident incident, long nowMs) {
    return enqueue(List.of(incident), job, nowMs);
  }

  public int failingCount() {
    return failing.byName().size();
  }

  /** The ids of the servers whose failure has been reported, and whose recovery has not. */
  public List<String> serversDown() {
    return serversDown;
  }

  public Alerts withServersDown(List<String> ids) {
    return new Alerts(outboxes, failing, ids);
  }

  /** A server has failed or recovered. A repeated report changes nothing. */
  public Alerts server(Incident incident, long nowMs) {
    TreeSet<String> down = new TreeSet<>(serversDown);
    boolean changed =
        incident.event() == AlertEvent.FAILURE
            ? down.add(incident.server())
            : down.remove(incident.server());
    return changed && !outboxes.isEmpty()
        ? withServersDown(List.copyOf(down))
            .enqueue(box -> box.channel().wantsOfServers(incident.event()) ? incident : null, nowMs)
        : this;
  }

  /** Reports a run of an unregistered job to the channels that have {@code everyRun} set. */
  public Alerts ofUnregisteredJob(Incident incident, long nowMs) {
    return enqueue(
        box ->
            box.channel().everyRun() && incident.event().isIn(box.channel().on()) ? incident : null,
        nowMs);
  }

  private Alerts failed(Run run, Failing newStreak, RegisteredJob job, long nowMs) {
    @Nullable Failing before = failing.get(newStreak.job(), newStreak.group());
    Failing now = before == null ? newStreak : before.again(run.endedMs(), newStreak.tick());
    List<Failing> others = before == null ? failing.of(newStreak.job(), "").toList() : List.of();
    List<Failing> forgotten =
        others.size() < GROUPS_MAX
            ? List.of()
            : List.of(Collections.min(others, Comparator.comparingLong(Failing::toldMs)));
    Alerts after = with(failing.with(now).without(forgotten));
    if (before != null && now.toldMs() == before.toldMs()) {
      return after;
    }
    String since =
        before == null
            ? ""
            : " (failed %d times since %s)"
                .formatted(now.runs(), Instant.ofEpochMilli(now.sinceMs()));
    return after.enqueue(
        List.of(incident(AlertEvent.FAILURE, run, run.message() + since)), job, nowMs);
  }

  private Alerts succeeded(Run run, Failing newStreak, RegisteredJob job, long nowMs) {
    Incident success = incident(AlertEvent.SUCCESS, run, "");
    List<Failing> ended =
        failing.of(newStreak.job(), "").filter(each -> recovers(run, newStreak, each)).toList();
    if (ended.isEmpty()) {
      return enqueue(List.of(success), job, nowMs);
    }
    Failing before = ended.getFirst();
    String detail =
        "after %d failed since %s".formatted(before.runs(), Instant.ofEpochMilli(before.sinceMs()));
    return with(failing.without(ended))
        .enqueue(List.of(incident(AlertEvent.RECOVERY, run, detail), success), job, nowMs);
  }

  /**
   * Whether a successful run ends the failure streak {@code before}, which triggers a recovery
   * alert. Normally both must have the same concurrency key. If the run or the streak belongs to a
   * backfill, the run must instead be for the scheduled time that failed last. A backfill's streak
   * of several failures never ends this way.
   */
  private static boolean recovers(Run run, Failing newStreak, Failing before) {
    if (!run.submission().origin().countsForJob() || run.createdMs() < before.sinceMs()) {
      return false;
    }
    boolean sameTick = !newStreak.tick().isEmpty() && newStreak.tick().equals(before.tick());
    if (before.group().startsWith(BACKFILL)) {
      return sameTick && before.runs() == 1;
    }
    return run.submission().cause() == Cause.BACKFILL
        ? sameTick
        : before.group().equals(newStreak.group());
  }

  public static Incident incident(AlertEvent event, Run run, String detail) {
    return incident(event, run, run.endedMs(), detail);
  }

  private static Incident incident(AlertEvent event, Run run, long timeMs, String detail) {
    String shortDetail =
        Bounds.cut(detail, event == AlertEvent.APPROVAL ? APPROVAL_CHARS_MAX : DETAIL_CHARS_MAX);
    return new Incident(event, run.spec().name(), run.id().value(), timeMs, shortDetail);
  }

  /** Queues for each channel the first incident that it wants. A deleted job is null. */
  public Alerts enqueue(List<Incident> incidents, @Nullable RegisteredJob job, long nowMs) {
    JobAlerts own = job == null ? JobAlerts.NONE : job.alerts();
    return enqueue(
        box -> {
          for (Incident incident : incidents) {
            if (box.channel().wants(incident.event(), incident.job(), own)) {
              return job == null ? incident : incident.with(job.metadata());
            }
          }
          return null;
        },
        nowMs);
  }

  private Alerts enqueue(Function<Outbox, @Nullable Incident> what, long nowMs) {
    List<Outbox> boxes = new ArrayList<>(outboxes.size());
    boolean changed = false;
    for (Outbox box : outboxes) {
      @Nullable Incident incident = what.apply(box);
      boxes.add(incident == null ? box : box.with(incident, nowMs));
      changed |= incident != null;
    }
    return changed ? new Alerts(boxes, failing, serversDown) : this;
  }

  /** Finalizes the messages that are due at {@code nowMs}, making them ready to send. */
  public Alerts closed(long nowMs) {
    return changed(box -> box.dueMs() <= nowMs ? box.closed(nowMs) : box);
  }

  /**
   * Records a delivery attempt.
   *
   * @param number the message's number; nothing changes if another message is pending by now
   * @param error why delivery failed; empty on success
   */
  public Alerts tried(String channel, long number, String error, long clockMs, AlertRules rules) {
    return changed(
        box ->
            !box.channel().name().equals(channel) || box.owed().number() != number || number == 0
                ? box
                : error.isEmpty()
                    ? box.delivered(clockMs)
                    : box.failed(error, rules.isRejection(error)));
  }

  private Alerts changed(UnaryOperator<Outbox> change) {
    return new Alerts(outboxes.stream().map(change).toList(), failing, serversDown);
  }

  /** Restores the alert state from a snapshot. */
  static Alerts restored(List<Outbox> outboxes, Collection<Failing> failing) {
    Streaks all = Streaks.NONE;
    for (Failing streak : failing) {
      all = all.with(streak);
    }
    return new Alerts(outboxes, all, List.of());
  }
}
