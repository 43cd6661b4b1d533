package dev.signalbox.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.members.v1.EnrollRequest;
import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.api.members.v1.WorkersGrpc;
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
    try (ServerProcess server = ServerProcess.start(data)) {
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
          .contains("No upgrade is pending");
    }
    Files.writeString(data.resolve("raft/VERSION"), "99\n");
    assertThatThrownBy(() -> ServerProcess.start(data))
        .hasMessageContainingAll("SB-LOG-505", "feature levels up to");
  }
}
