package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.WorkersGrpc;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LevelMismatchTest {
  @Test
  void aNewClusterRejectsOldServersAndWorkersAndALaterLevelsDirectoryDoesNotOpen(@TempDir Path temp)
      throws Exception {
    Path data = temp.resolve("data");
    try (TestServer server = TestServer.spawn(data)) {
      assertThat(Launcher.run("--version").out().strip())
          .matches("signalbox \\d+\\..*")
          .endsWith(" " + ThreeServers.info(server).getVersion());
      assertThatThrownBy(
              () ->
                  server.stub(MembersGrpc::newBlockingStub).join(JoinRequest.getDefaultInstance()))
          .hasMessageContainingAll("SB-UPGRADE-505", "Install");
      assertThatThrownBy(
              () ->
                  server
                      .stub(WorkersGrpc::newBlockingStub)
                      .enroll(EnrollRequest.getDefaultInstance()))
          .hasMessageContaining("SB-UPGRADE-505");
      assertThat(Launcher.run("cluster", "upgrade", "finalize", "--server", server.address()).out())
          .contains("No upgrade is pending", "Nothing is left to do.");

      assertThat(finalizeByRest(server, "")).contains("featureLevel", "upgradeChecklist");
      var status =
          new ReleaseData.Answer("/v1/cluster?upgradeChecklist=true", "", ReleaseData.json("{}"));
      assertThat(ReleaseData.field(status.from(server), "upgradeChecklist"))
          .isEqualTo(status.recorded());
      assertThat(finalizeByRest(server, "{\"dryRun\":true}")).contains("SB-REQUEST-400");
    }
    Files.writeString(data.resolve("raft/VERSION"), "99\n");
    assertThatThrownBy(() -> TestServer.spawn(data))
        .hasMessageContainingAll("SB-LOG-505", "feature levels up to");
  }

  private static String finalizeByRest(TestServer server, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create("http://" + server.httpAddress() + "/v1/cluster/upgrade/finalize"))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
