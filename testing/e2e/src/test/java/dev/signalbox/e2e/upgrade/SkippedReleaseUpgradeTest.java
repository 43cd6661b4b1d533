package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import dev.signalbox.e2e.support.WorkerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of 0.2.0 upgrades directly, without the releases in between. */
@Tag("legacy")
class SkippedReleaseUpgradeTest extends RollingUpgradeTest {
  @Override
  Release release() {
    return new Release("0.2.0", 2);
  }

  @Test
  void logsHaveTimesOnlyOnceTheOldReleaseCannotReturn(@TempDir Path temp) throws Exception {
    try (WorkerProcess worker = startOldCluster(temp, 1)) {
      TestServer server = servers.getFirst();
      server.switchTo(NEW);
      succeeds(
          "run",
          "--runs-on",
          "worker=" + ThreeServers.info(server).getNode(),
          "--",
          "echo",
          "before");
      server.switchTo(old);
      assertThat(succeeds("logs", "r1")).isEqualTo("before\n");

      server.switchTo(NEW);
      worker.switchTo(NEW);
      Await.until("the level rises", () -> cluster().getFeatureLevel() > release().level());
      succeeds("run", "--runs-on", "worker=" + worker.id(), "--", "echo", "after");
      assertThat(succeeds("logs", "r1", "--timestamps")).isEqualTo("- before\n");
      assertThat(succeeds("logs", "r2", "--timestamps")).matches("[-0-9]{10}T[:.0-9]{12}Z after\n");
      assertThat(succeeds("logs", "r2", "--timestamps", "--json")).contains("\"time\"");
      assertThat(succeeds("logs", "r2", "--json")).doesNotContain("\"time\"");
    }
  }
}
