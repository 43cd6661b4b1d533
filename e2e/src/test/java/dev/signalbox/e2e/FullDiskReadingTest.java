package dev.signalbox.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Response;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server copies another server's output to its own disk before it answers with it. */
@Tag("slow")
@Tag("machines")
class FullDiskReadingTest {
  @TempDir Path temp;

  @Test
  void aServerWithAFullDiskSendsReadersToAnother() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      List<Machine> servers = machines.startCluster();
      String script = "echo one; sleep 600";
      String token =
          machines.cli().succeeds("submit", "--runs-on", "m2", "--", "sh", "-c", script).strip();
      FetchRequest fetch = FetchRequest.newBuilder().setToken(token).build();
      Await.until("the task prints", () -> hasLine(servers.get(1), fetch));

      Machine full = servers.getFirst();
      Await.until("m1 knows the attempt", () -> Machines.cluster(full).toString().contains("r1/"));
      full.fillDisk();
      assertThatThrownBy(() -> full.api().fetch(fetch))
          .hasMessageStartingWith("UNAVAILABLE: SB-OUTPUT-503");
      assertThat(machines.cli().succeeds("fetch", token)).isEqualTo("one\n");

      full.freeDisk();
      assertThat(hasLine(full, fetch)).isTrue();
    }
  }

  private static boolean hasLine(Machine server, FetchRequest fetch) {
    return server.api().fetch(fetch).getResponsesList().stream().anyMatch(Response::hasLog);
  }
}
