package dev.signalbox.server.http;

import com.google.protobuf.Descriptors.Descriptor;
import dev.signalbox.api.v1.ClusterInfo;
import dev.signalbox.api.v1.DrainRequest;
import dev.signalbox.api.v1.FinalizeUpgradeRequest;
import dev.signalbox.api.v1.RemoveServerRequest;
import dev.signalbox.api.v1.TransferLeaderRequest;
import dev.signalbox.server.http.Route.Answer;
import dev.signalbox.server.http.Route.Visit;
import dev.signalbox.server.service.ClusterService;
import java.io.IOException;
import java.util.List;

/** The routes below {@code /v1/cluster}. */
record ClusterRoutes(ClusterService cluster, Answers answers, Bodies bodies) {
  private static final Descriptor INFO = ClusterInfo.getDescriptor();
  private static final Descriptor DRAIN = DrainRequest.getDescriptor();

  List<Route> routes() {
    return List.of(
        Calls.get("/v1/cluster", "cluster", "Its servers", Answer.json(INFO))
            .by(visit -> send(visit, cluster.describe(visit.caller()))),
        new Calls.Draft(
                "DELETE",
                "/v1/cluster/{server}",
                "removeServer",
                "Remove a permanently lost server",
                null,
                List.of(),
                Answer.json(INFO))
            .by(this::removeServer),
        Calls.post(
                "/v1/cluster/upgrade/finalize",
                "finalizeUpgrade",
                "Raise the feature level after an upgrade",
                null,
                INFO)
            .by(this::finalizeUpgrade),
        Calls.post("/v1/cluster:drain", "drain", "Give a worker no new tasks", DRAIN, INFO)
            .by(visit -> drain(visit, true)),
        Calls.post("/v1/cluster:undrain", "undrain", "Give a worker new tasks again", DRAIN, INFO)
            .by(visit -> drain(visit, false)),
        Calls.post(
                "/v1/cluster:transferLeader",
                "transferLeader",
                "Make another server the leader",
                TransferLeaderRequest.getDescriptor(),
                INFO)
            .by(this::transferLeader));
  }

  private void removeServer(Visit visit) {
    RemoveServerRequest request = RemoveServerRequest.newBuilder().setId(visit.named()).build();
    send(visit, cluster.removeServer(visit.caller(), request));
  }

  private void finalizeUpgrade(Visit visit) throws IOException {
    if (visit.exchange().hasBody()) {
      // This step is irreversible, so an option such as "dryRun" must not be ignored.
      bodies.read(visit.exchange(), FinalizeUpgradeRequest.newBuilder());
    }
    send(visit, cluster.finalizeUpgrade(visit.caller()));
  }

  private void drain(Visit visit, boolean drained) throws IOException {
    DrainRequest request = bodies.read(visit.exchange(), DrainRequest.newBuilder()).build();
    send(visit, cluster.drain(visit.caller(), request, drained));
  }

  private void transferLeader(Visit visit) throws IOException {
    var request = bodies.read(visit.exchange(), TransferLeaderRequest.newBuilder()).build();
    send(visit, cluster.transferLeader(visit.caller(), request));
  }

  private void send(Visit visit, ClusterInfo info) {
    answers.send(visit.exchange(), info);
  }
}
