package dev.signalbox.server.service.alert;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Alerts;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.AlertEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class AlertSenderTest {
  private record Member(boolean leads, boolean alone, Alerts alerts, List<Command> reported)
      implements AlertSender.Port {
    @Override
    public FeatureLevel level() {
      return FeatureLevel.CURRENT;
    }

    @Override
    public CompletionStage<Decision> report(Command command) {
      reported.add(command);
      return new CompletableFuture<>();
    }
  }

  private static List<Command> reportedWithoutChannels(boolean alone) {
    AlertChannel ops = new AlertChannel("ops", AlertEvent.USUAL, List.of(), false, 1_000);
    Member member =
        new Member(true, alone, Alerts.NONE.configured(List.of(ops)), new ArrayList<>());
    new AlertSender(
            new Receivers(new TreeMap<>(), name -> null, () -> ""), member, Runnable::run, () -> 0)
        .round();
    return member.reported();
  }

  @Test
  void leaderWithoutChannelsKeepsThoseOfOtherServers() {
    assertThat(reportedWithoutChannels(false)).isEmpty();
    assertThat(reportedWithoutChannels(true))
        .containsExactly(new AlertCommand.ConfigureAlerts(List.of()));
  }
}
