package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server in a cgroup with a memory limit, as in a pod. */
@Tag("slow")
@Tag("root")
@Timeout(300)
class MemoryGuardTest {
  private static final String GROWS =
      "while head -c 10000000 /dev/zero; do sleep 0.02; done | tail -n 1";

  @TempDir Path temp;

  @Test
  void aTaskIsKilledBeforeTheKernelRunsOutOfMemory() throws Exception {
    String own = Shell.run("sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup").output().strip();
    Path parent = Path.of("/sys/fs/cgroup/memory" + own);
    assumeTrue(Files.isWritable(parent), "needs a writable memory cgroup of version 1");
    Path cgroup = Files.createDirectory(parent.resolve(temp.getFileName()));
    Files.writeString(cgroup.resolve("memory.limit_in_bytes"), "1500M");
    Files.writeString(cgroup.resolve("memory.swappiness"), "0");
    Path launcher =
        Files.writeString(
            temp.resolve("launcher"),
            "#!/bin/sh\necho $$ >%s/cgroup.procs\nSIGNALBOX_MEMORY_GUARD=on exec %s \"$@\"\n"
                .formatted(cgroup, Launcher.path()));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    try (TestServer server = TestServer.spawnRelease(launcher, temp.resolve("data"))) {
      Map<String, String> env = Map.of("SIGNALBOX_SERVER", server.address());
      assertThat(Launcher.runWith(temp, env, "run", "--", "sh", "-c", GROWS).err())
          .contains("SB-EXEC-032", "its largest task");
      assertThat(Files.readAllLines(cgroup.resolve("memory.oom_control"))).contains("oom_kill 0");
    } finally {
      Await.until("the cgroup is empty and removed", () -> cgroup.toFile().delete());
    }
  }
}
