package dev.signalbox.server.service.openlineage;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.openlineage.LineageCommand;
import dev.signalbox.core.openlineage.LineageEvent;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.server.platform.config.OpenLineageConfig;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.raft.replica.ReplicatedState;
import dev.signalbox.server.service.alert.AlertSender;
import dev.signalbox.server.service.alert.Answer;
import dev.signalbox.server.service.alert.Receivers;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends queued lineage events in order while this server is the leader. The next leader resends
 * those that were not yet recorded as sent.
 */
public final class LineageSender {
  private static final Logger LOG = LoggerFactory.getLogger(LineageSender.class);

  /** The maximum number of deliveries that one log entry records. */
  private static final int BATCH_MAX = 100;

  /** HTTP statuses that can mean either a broken endpoint or a permanently invalid event. */
  private static final List<Integer> AMBIGUOUS_STATUSES = List.of(403, 409, 500);

  /** With backoff, this many tries take about 15 minutes. */
  private static final int AMBIGUOUS_ANSWERS_MAX = 30;

  private final OpenLineageConfig config;
  private final Receivers receivers;
  private final AlertSender.Port leader;
  private final ReplicatedState replica;
  private final LongSupplier nanos;

  /** While true, only the sending thread may access the fields below. */
  private volatile boolean busy;

  /** The local delivery progress, which may be ahead of the replicated state. */
  private LineageCommand.LineageSent progress = new LineageCommand.LineageSent(0, false);

  private int failures;
  private int ambiguousAnswers;
  private long retryNs;

  public LineageSender(
      OpenLineageConfig config,
      Receivers receivers,
      AlertSender.Port leader,
      ReplicatedState replica,
      LongSupplier nanos) {
    this.config = config;
    this.receivers = receivers;
    this.leader = leader;
    this.replica = replica;
    this.nanos = nanos;
  }

  /** Called a few times a second, by one thread. Blocking work runs on the executor. */
  public void round(Executor blocking) {
    if (busy || !leader.leads() || !leader.level().has(Feature.OPEN_LINEAGE)) {
      return;
    }
    LineageOutbox.View outbox = view(0);
    // A server without OpenLineage settings must not disable lineage for the whole cluster.
    boolean decides = config.hasEndpoint() || config.isOff() || leader.alone();
    if (decides && outbox.enabled() != config.hasEndpoint()) {
      busy = true;
      leader
          .report(new LineageCommand.EnableLineage(config.hasEndpoint()))
          .whenComplete((_, _) -> busy = false);
    } else if (config.hasEndpoint() && outbox.pending() > 0 && isDue()) {
      busy = true;
      blocking.execute(this::drain);
    }
  }

  private boolean isDue() {
    return failures == 0 || nanos.getAsLong() - retryNs >= 0;
  }

  private LineageOutbox.View view(int eventsMax) {
    return replica.read(state -> state.lineageOutbox().view(eventsMax));
  }

  private void drain() {
    try {
      boolean more = true;
      while (more) {
        LineageOutbox.View outbox = view(BATCH_MAX);
        if (progress.next() < outbox.first()) {
          advance(outbox.first(), false);
        }
        if (progress.next() == outbox.first()) {
          send(outbox.oldest());
        }
        more =
            progress.next() > outbox.first()
                && leader.report(progress).toCompletableFuture().get() instanceof Decision.Accepted
                && leader.leads();
      }
    } catch (ExecutionException e) {
      LOG.debug("event=lineage-not-recorded action=retry", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      busy = false;
    }
  }

  /** Stops after the first event that is not accepted. */
  private void send(List<LineageEvent> events) throws InterruptedException {
    for (LineageEvent event : events) {
      if (!leader.leads() || !isDue()) {
        return;
      }
      Answer answer =
          receivers.sendLineage(config, new EventDocument(config.namespace()).of(event));
      if (!answer.taken()) {
        failed(event, answer);
        return;
      }
      advance(progress.next() + 1, false);
    }
  }

  private void failed(LineageEvent event, Answer answer) {
    if (AMBIGUOUS_STATUSES.stream().anyMatch(answer::hasHttpStatus)) {
      ambiguousAnswers++;
    }
    if (answer.rejected() || ambiguousAnswers == AMBIGUOUS_ANSWERS_MAX) {
      LOG.error(
          "event=lineage-dropped run={} state={} reason=\"{}\"",
          event.run(),
          event.state(),
          answer.text());
      advance(progress.next() + 1, true);
    } else {
      LOG.warn("event=lineage-not-sent run={} reason=\"{}\"", event.run(), answer.text());
      retryNs = nanos.getAsLong() + answer.pauseNs(failures++);
    }
  }

  private void advance(long next, boolean dropped) {
    progress = new LineageCommand.LineageSent(next, dropped);
    failures = 0;
    ambiguousAnswers = 0;
  }

  public void metrics(Scrape scrape) {
    LineageOutbox.View outbox = view(0);
    scrape.gauge(
        "signalbox_openlineage_pending_events",
        "OpenLineage events that wait to be sent.",
        outbox.pending());
    var dropped =
        scrape.counters(
            "signalbox_openlineage_dropped_events_total",
            "OpenLineage events that were dropped without delivery.");
    dropped.add(outbox.overflowed(), "reason", "overflow");
    dropped.add(outbox.rejected(), "reason", "rejected");
  }
}
