package dev.signalbox.e2e.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobSet;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ForgetArmadaJobSetRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.armada.scripted.Events;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-server cluster that caches the job states of one Armada batch scheduler. */
@Tag("slow")
@Timeout(300)
@Tag("exhaustive")
class ArmadaClusterTest {
  @TempDir Path temp;

  private static String state(TestServer server, String job) {
    ArmadaJobsRequest request =
        ArmadaJobsRequest.newBuilder()
            .addQueries(
                ArmadaJobsQuery.newBuilder().setQueue("etl").setJobSet("nightly").addIds(job))
            .build();
    return server
        .stub(ArmadaGrpc::newBlockingStub)
        .getJobs(request)
        .getAnswers(0)
        .getJobs(0)
        .getState();
  }

  private static void awaitEverywhere(ThreeServers servers, String job, String state)
      throws Exception {
    for (TestServer server : servers.all()) {
      if (server.isAlive()) {
        Await.until(job + " is " + state, () -> state(server, job).equals(state));
      }
    }
  }

  private static boolean fresh(TestServer server, String set) {
    ArmadaJobsRequest request =
        ArmadaJobsRequest.newBuilder()
            .addQueries(ArmadaJobsQuery.newBuilder().setQueue("etl").setJobSet(set))
            .build();
    return !server.stub(ArmadaGrpc::newBlockingStub).getJobs(request).getAnswers(0).hasAsOf();
  }

  private static void forget(TestServer server, String set) {
    var _ =
        server
            .stub(ArmadaGrpc::newBlockingStub)
            .forgetJobSet(
                ForgetArmadaJobSetRequest.newBuilder().setQueue("etl").setJobSet(set).build());
  }

  private static List<String> sets(TestServer server) {
    return server
        .stub(ArmadaGrpc::newBlockingStub)
        .listJobSets(ListArmadaJobSetsRequest.getDefaultInstance())
        .getSetsList()
        .stream()
        .map(ArmadaJobSet::getJobSet)
        .toList();
  }

  @Test
  void aJobSetIsFollowedOnceAcrossServersAndFailovers() throws Exception {
    try (ScriptedArmada armada = ScriptedArmada.start();
        ThreeServers servers = ThreeServers.spawn(temp, "--armada.target", armada.address())) {
      armada.say("etl", "nightly", Events.running("first"));
      awaitEverywhere(servers, "first", "RUNNING");
      assertThat(armada.cursors()).containsExactly("");

      Await.until(
          "a quiet job set is known to be up to date", () -> fresh(servers.get(1), "quiet"));
      Await.until("also elsewhere", () -> fresh(servers.get(2), "quiet"));
      forget(servers.get(0), "quiet");
      for (TestServer server : servers.all()) {
        assertThat(sets(server)).containsExactly("nightly");
      }

      for (TestServer lost : servers.all()) {
        String job = "without" + servers.all().indexOf(lost);
        lost.kill();
        armada.say("etl", "nightly", Events.failed(job, "exit 3"));
        awaitEverywhere(servers, job, "FAILED");
        lost.restart();
        awaitEverywhere(servers, job, "FAILED");
      }
      // An empty cursor requests Armada's events from the beginning. Only two requests may have
      // one, because after a failover the next server must resume from the stored cursor.
      assertThat(armada.cursors()).hasSizeGreaterThan(2).filteredOn(String::isEmpty).hasSize(2);
    }
  }
}
