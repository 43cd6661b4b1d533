package dev.signalbox.server.notify;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.Outbox;
import dev.signalbox.core.state.Command;
import dev.signalbox.core.state.Decision;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this member leads, sends what the state owes to people, and tells the state what came of
 * it. A message is owed until its receiver has taken it, so it is sent again by whoever leads then.
 */
public final class AlertSender {
  private static final Logger LOG = LoggerFactory.getLogger(AlertSender.class);
  private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
  private static final int DOUBLED_MAX = 5;

  /** The state, as far as this is about it. */
  public interface Replica {
    boolean leads();

    /** Whether no other server belongs to the cluster. */
    boolean alone();

    Alerts alerts();

    CompletionStage<Decision> report(Command command);
  }

  /** How it goes with a channel. */
  private static final class Attempts {
    private boolean underWay;
    private int failed;
    private long nextNs;
  }

  private final Receivers receivers;
  private final List<AlertChannel> channels;
  private final Replica replica;
  private final Executor blocking;
  private final LongSupplier nanos;
  private final Map<String, Attempts> attempts = new ConcurrentHashMap<>();
  private volatile boolean configuring;

  /**
   * @param blocking runs what may wait, each on a thread of its own
   */
  public AlertSender(Receivers receivers, Replica replica, Executor blocking, LongSupplier nanos) {
    this.receivers = receivers;
    this.channels = receivers.channels();
    this.replica = replica;
    this.blocking = blocking;
    this.nanos = nanos;
  }

  /** Called a few times a second; never waits. */
  public void round() {
    if (!replica.leads()) {
      return;
    }
    Alerts alerts = replica.alerts();
    // One that has joined without a configuration must not erase what the others owe.
    boolean decides = !channels.isEmpty() || replica.alone();
    if (decides && !alerts.channels().equals(channels) && !configuring) {
      configuring = true;
      replica
          .report(new Command.ConfigureAlerts(channels))
          .whenComplete((decision, failure) -> configuring = false);
    }
    for (Outbox box : alerts.outboxes()) {
      if (!box.owed().isEmpty()) {
        sendIfDue(box);
      }
    }
  }

  private void sendIfDue(Outbox box) {
    Attempts channel = attempts.computeIfAbsent(box.channel().name(), name -> new Attempts());
    synchronized (channel) {
      if (channel.underWay || (channel.failed > 0 && channel.nextNs - nanos.getAsLong() > 0)) {
        return;
      }
      channel.underWay = true;
    }
    blocking.execute(() -> send(box, channel));
  }

  private void send(Outbox box, Attempts channel) {
    String name = box.channel().name();
    Receivers.Answer answer;
    try {
      answer = receivers.send(name, box.owed());
    } catch (InterruptedException e) {
      // The server ends: whoever leads next sends it.
      Thread.currentThread().interrupt();
      return;
    }
    if (!answer.taken()) {
      LOG.warn("event=alert-not-sent channel={} reason=\"{}\"", name, answer.text());
      if (answer.text().equals(box.error())) {
        over(channel, false);
        return;
      }
    }
    String error = answer.taken() ? "" : answer.text();
    replica
        .report(new Command.AlertTried(name, box.owed().number(), error))
        .whenComplete((decision, failure) -> over(channel, answer.taken() && failure == null));
  }

  /** From now on it may be tried again, after a while if it failed. */
  private void over(Attempts channel, boolean well) {
    synchronized (channel) {
      channel.failed = well ? 0 : channel.failed + 1;
      channel.nextNs =
          nanos.getAsLong() + (FIRST_PAUSE_NS << Math.min(channel.failed, DOUBLED_MAX));
      channel.underWay = false;
    }
  }
}
