package dev.signalbox.server.http;

import dev.signalbox.api.v1.ListAlertChannelsResponse;
import dev.signalbox.api.v1.TestAlertChannelRequest;
import dev.signalbox.api.v1.TestAlertChannelResponse;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.AlertService;
import java.util.List;

/** The paths of the ways to people. */
final class AlertRoutes {
  private static final Answer LIST = Answer.json(ListAlertChannelsResponse.getDescriptor());

  private final AlertService alerts;
  private final Answers answers;

  AlertRoutes(AlertService alerts, Answers answers) {
    this.alerts = alerts;
    this.answers = answers;
  }

  List<Route> routes() {
    return List.of(
        Calls.get("/v1/alerts", "listAlertChannels", "Alert channels, and how they stand", LIST)
            .by(visit -> answers.send(visit.exchange(), alerts.list(visit.caller()))),
        Calls.post(
                "/v1/alerts/{channel}:test",
                "testAlertChannel",
                "Send a message that tells of nothing",
                null,
                TestAlertChannelResponse.getDescriptor())
            .by(this::test));
  }

  private void test(Visit visit) throws Exception {
    TestAlertChannelRequest request =
        TestAlertChannelRequest.newBuilder().setChannel(visit.named()).build();
    answers.send(visit.exchange(), alerts.test(visit.caller(), request));
  }
}
