package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Extends CgroupLimitsTest with tests that change the service's cgroup, and so need a VM. */
final class ServiceCgroupTest extends CgroupLimitsTest {
  private static final Path SERVICE = Path.of("/sys/fs/cgroup/system.slice/x.service");

  @Test
  void limitsHoldAfterTheServiceHasStopped() throws Exception {
    Path flag = directory.resolve("flag");
    String grows =
        """
        echo ready; until [ -e %s ]; do sleep 0.1; done
        python3 -c 'import time; b = b"x" * (200 << 20); time.sleep(60)'
        """;
    AttemptKey earlier = start(grows.formatted(flag), Map.of("memory", "100MiB"));
    recorder.awaitBytes(earlier, 1);

    // Disable the controllers, as ExecStopPost does in the systemd units.
    Files.writeString(SERVICE.resolve("cgroup.subtree_control"), "-cpu -memory -pids");

    String limit = "cat /sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)/memory.max";
    assertThat(output(start(limit, Map.of("memory", "64MiB")))).isEqualTo((64 << 20) + "\n");
    Files.createFile(flag);
    assertThat(recorder.awaitEnd(earlier).message()).contains("exceeded its limit of 100 MiB");
  }
}
