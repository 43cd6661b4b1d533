package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that cannot store a copy of another server's output passes it through. */
@Tag("slow")
@Tag("machines")
class FullDiskReadingTest {
  @TempDir Path temp;

  @Test
  void aServerWithAFullDiskServesTheOutputOfOthers() throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      List<Machine> servers = machines.startCluster();
      String script = "while true; do seq 1000; sleep 1; done";
      String token =
          machines.cli().succeeds("submit", "--runs-on", "m2", "--", "sh", "-c", script).strip();
      FetchRequest fetch = FetchRequest.newBuilder().setToken(token).build();
      Await.until("the task prints", () -> hasLine(servers.get(1), fetch));

      Machine full = servers.getFirst();
      // Wait until the server returns more output than its local copy has, which proves that it
      // relays the rest. Refill the disk on each try, because the server may free some space, or
      // lag behind.
      Path copy = full.disk().resolve("data/output-copies/0/1-0-1.frames");
      Await.until(
          "it serves more than it has stored",
          () -> {
            full.fillDisk();
            ByteArrayOutputStream log = new ByteArrayOutputStream();
            full.api()
                .logs(LogsRequest.newBuilder().setRun("r1").build())
                .forEachRemaining(chunk -> log.writeBytes(chunk.getData().toByteArray()));
            return log.size() > copy.toFile().length();
          });
      assertThat(hasLine(full, fetch)).isTrue();
      assertThat(machines.cli().succeeds("fetch", token)).startsWith("1\n2\n");

      full.freeDisk();
      assertThat(hasLine(full, fetch)).isTrue();
    }
  }

  private static boolean hasLine(Machine server, FetchRequest fetch) {
    return server.api().fetch(fetch).getResponsesList().stream().anyMatch(Response::hasLog);
  }
}
