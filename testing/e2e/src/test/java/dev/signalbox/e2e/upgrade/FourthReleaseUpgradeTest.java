package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of 0.4.0 upgrades directly, without the releases in between. */
@Tag("legacy")
class FourthReleaseUpgradeTest extends RollingUpgradeTest {
  @Override
  Release release() {
    return new Release("0.4.0", 4);
  }

  @Test
  void statusNamesOldSupervisorsUntilTheyAreReplaced(@TempDir Path temp) throws Exception {
    try (WorkerProcess worker = startOldCluster(temp, 1)) {
      Path job = Files.writeString(temp.resolve("old.yaml"), "sql: select 1\n");
      succeeds("job", "apply", job.toString());
      List<String> ids = List.of("n1", worker.id());
      for (String id : ids) {
        Path busy = temp.resolve(id);
        String script = "touch $0; while [ -e $0 ]; do sleep 1; done";
        succeeds("submit", "--runs-on", "worker=" + id, "--", "sh", "-c", script, busy.toString());
        Await.until("the task runs", () -> Files.exists(busy));
      }
      assertThat(status()).contains("cannot list what is left").doesNotContain("Nothing is left");

      servers.getFirst().switchTo(NEW);
      worker.switchTo(NEW);
      Await.until("the level rises", () -> cluster().getFeatureLevel() > release().level());
      Await.until("both report their supervisor", () -> oldSupervisors() == 2);
      assertThat(status())
          .contains("can fail there: " + String.join(", ", ids), "rules of release 0.4: old")
          .doesNotContain("Nothing is left");
      assertThat(cli("doctor").out())
          .contains("supervisor is from an older release")
          .doesNotContain("limits are enforced");

      for (String id : ids) {
        Files.delete(temp.resolve(id));
      }
      Await.until("both are replaced", () -> oldSupervisors() == 0);
      assertThat(status()).contains("Nothing is left to do", "signalbox-sdk");
      assertThat(cli("doctor").out()).contains("limits are enforced on n1");
    }
  }

  private long oldSupervisors() {
    return cluster().getWorkersList().stream()
        .filter(each -> each.getBuild().getOldSupervisor())
        .count();
  }

  private String status() throws Exception {
    return succeeds("cluster", "upgrade", "status");
  }
}
