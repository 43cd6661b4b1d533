package dev.signalbox.server.service.alert;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Outbox;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.server.platform.config.AlertConfig;
import dev.signalbox.server.platform.config.MailConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake leader with one alert channel. The test drives its clock and its send loop. */
final class SendingFixture implements AlertSender.Port {
  private static final AlertChannel OPS =
      new AlertChannel("ops", AlertEvent.USUAL, List.of(AlertChannel.ALL), false, 1_000);

  FeatureLevel level = FeatureLevel.CURRENT;
  private final Receivers receivers;
  private AlertSender sender;
  private Alerts alerts = Alerts.NONE.configured(List.of(OPS));
  private long nowMs = 1_000_000;

  SendingFixture(AlertConfig.Kind kind, String url, String... to) {
    MailConfig mail = new MailConfig("jobs@example.org", List.of(to), "", "");
    AlertConfig config = new AlertConfig(OPS, kind, url, "", mail);
    receivers = new Receivers(new TreeMap<>(Map.of("ops", config)), name -> null, () -> "");
    sender = newSender();
  }

  private AlertSender newSender() {
    return new AlertSender(receivers, this, Runnable::run, () -> nowMs * 1_000_000);
  }

  void restart() {
    sender = newSender();
  }

  /** Adds an incident, and advances the clock until its message is due. */
  void fail(String server, String detail) {
    alerts = alerts.server(Incident.ofServer(server, true, nowMs, detail), nowMs);
    pass(3);
  }

  void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nowMs += 1_000;
      alerts = alerts.closed(nowMs);
      sender.round();
    }
  }

  Outbox box() {
    return alerts.outbox("ops").orElseThrow();
  }

  AlertCounts counts() {
    return sender.counts();
  }

  @Override
  public boolean leads() {
    return true;
  }

  @Override
  public boolean alone() {
    return true;
  }

  @Override
  public FeatureLevel level() {
    return level;
  }

  @Override
  public Alerts alerts() {
    return alerts;
  }

  @Override
  public CompletionStage<Decision> report(Command command) {
    AlertCommand.AlertTried tried = (AlertCommand.AlertTried) command;
    alerts =
        alerts.tried(
            tried.channel(), tried.number(), tried.error(), nowMs, LevelRules.at(level).alerts());
    return CompletableFuture.completedStage(null);
  }
}
