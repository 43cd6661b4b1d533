package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt ends only when its output is on two servers. */
@Tag("slow")
@Tag("machines")
class SecondCopyTest {
  @TempDir Path temp;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAttemptWaitsUntilAnotherServerHasRoomForItsOutput(boolean separateWorker)
      throws Exception {
    try (Machines machines = Machines.create(temp, temp.resolve("project"))) {
      List<Machine> servers = machines.startCluster("--lease=5m");
      Machine holder = servers.get(machines.leaderIndex());
      List<Machine> others = servers.stream().filter(server -> !server.equals(holder)).toList();
      Machine worker =
          separateWorker
              ? machines.add("w").startWorker("--join", holder.address(), "--labels", "w")
              : holder;
      Path go = machines.witness().resolve("go");
      String script = "until [ -e %s ]; do sleep 0.1; done; echo one".formatted(go);
      machines.cli().succeeds("submit", "--runs-on", worker.toString(), "--", "sh", "-c", script);
      Await.until("the run starts", () -> status(holder) == JobStatus.Code.RUNNING);

      for (Machine other : others) {
        other.fillDisk();
      }
      Files.createFile(go);
      Await.until(
          "the copy fails",
          () -> holder.log().contains("event=output-not-") || hasSucceeded(holder));
      for (Machine other : others) {
        other.freeDisk();
      }
      Await.until("the run ends", () -> hasSucceeded(holder));

      Machine reader = others.getFirst();
      Await.until("another server knows the end", () -> hasSucceeded(reader));
      holder.powerOff();
      assertThat(machines.cli(reader).succeeds("logs", "r1")).isEqualTo("one\n");
    }
  }

  private static boolean hasSucceeded(Machine server) {
    return status(server) == JobStatus.Code.SUCCEEDED;
  }

  private static JobStatus.Code status(Machine server) {
    return server.api().status(GetRequest.newBuilder().setRun("r1").build()).getCode();
  }
}
