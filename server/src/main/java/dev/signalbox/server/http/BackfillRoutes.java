package dev.signalbox.server.http;

import com.google.protobuf.Descriptors.Descriptor;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.GetBackfillRequest;
import dev.signalbox.api.v1.ListBackfillsRequest;
import dev.signalbox.api.v1.ListBackfillsResponse;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.http.Route.Work;
import dev.signalbox.server.service.BackfillService;
import java.util.List;

/** The paths of runs for times that are past. */
final class BackfillRoutes {
  private static final String ONE = "/v1/backfills/{backfill}";
  private static final Descriptor BACKFILL = Backfill.getDescriptor();
  private static final Answer LIST = Answer.json(ListBackfillsResponse.getDescriptor());

  private final BackfillService backfills;
  private final Answers answers;
  private final Bodies bodies;

  BackfillRoutes(BackfillService backfills, Answers answers, Bodies bodies) {
    this.backfills = backfills;
    this.answers = answers;
    this.bodies = bodies;
  }

  List<Route> routes() {
    return List.of(
        Calls.post(
                "/v1/jobs/{job}:backfill",
                "backfillJob",
                "Run it for times that are past",
                BackfillRequest.getDescriptor(),
                BACKFILL)
            .by(this::begin),
        Calls.get("/v1/backfills", "listBackfills", "Those that go on, and the last ended", LIST)
            .by(this::list),
        Calls.get(ONE, "getBackfill", "A backfill", Answer.json(BACKFILL)).by(this::get),
        Calls.post(ONE + ":pause", "pauseBackfill", "Begin no more of its runs", null, BACKFILL)
            .by(control("PAUSE")),
        Calls.post(ONE + ":resume", "resumeBackfill", "Let it go on", null, BACKFILL)
            .by(control("RESUME")),
        Calls.post(ONE + ":cancel", "cancelBackfill", "End it, with its runs", null, BACKFILL)
            .by(control("CANCEL")));
  }

  private void begin(Visit visit) throws Exception {
    BackfillRequest.Builder request = bodies.read(visit.exchange(), BackfillRequest.newBuilder());
    answers.send(
        visit.exchange(), backfills.begin(visit.caller(), request.setJob(visit.named()).build()));
  }

  private void list(Visit visit) {
    answers.send(
        visit.exchange(),
        backfills.list(visit.caller(), ListBackfillsRequest.getDefaultInstance()));
  }

  private void get(Visit visit) {
    GetBackfillRequest request = GetBackfillRequest.newBuilder().setBackfill(visit.named()).build();
    answers.send(visit.exchange(), backfills.get(visit.caller(), request));
  }

  private Work control(String action) {
    return visit -> {
      ControlBackfillRequest request =
          ControlBackfillRequest.newBuilder().setBackfill(visit.named()).setAction(action).build();
      answers.send(visit.exchange(), backfills.control(visit.caller(), request));
    };
  }
}
