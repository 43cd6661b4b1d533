package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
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
      String script = "while true; do seq 1000; sleep 1; done";
      String token =
          machines.cli().succeeds("submit", "--runs-on", "m2", "--", "sh", "-c", script).strip();
      FetchRequest fetch = FetchRequest.newBuilder().setToken(token).build();
      Await.until("the task prints", () -> hasLine(servers.get(1), fetch));

      Machine full = servers.getFirst();
      // The server may lag behind, or free a little space. The growing output outlasts both.
      Await.until(
          "a fetch fails",
          () -> {
            full.fillDisk();
            Throwable failure = catchThrowable(() -> full.api().fetch(fetch));
            if (failure != null) {
              assertThat(failure).hasMessageStartingWith("UNAVAILABLE: SB-OUTPUT-503");
            }
            return failure != null;
          });
      assertThat(machines.cli().succeeds("fetch", token)).startsWith("1\n2\n");

      full.freeDisk();
      assertThat(hasLine(full, fetch)).isTrue();
    }
  }

  private static boolean hasLine(Machine server, FetchRequest fetch) {
    return server.api().fetch(fetch).getResponsesList().stream().anyMatch(Response::hasLog);
  }
}
