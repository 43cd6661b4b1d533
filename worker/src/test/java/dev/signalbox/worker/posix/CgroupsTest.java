package dev.signalbox.worker.posix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupsTest {
  @TempDir Path root;

  private Path cgroup(String path, String controllers) throws IOException {
    Path directory = Files.createDirectories(root.resolve(path));
    Files.writeString(directory.resolve("cgroup.controllers"), controllers + "\n");
    Files.writeString(directory.resolve("cgroup.subtree_control"), "");
    return directory;
  }

  @Test
  void aContainersMountStartsAtItsOwnCgroup() {
    String mounts =
        """
        30 25 0:26 /docker/ab /sys/fs/cgroup/cpu,cpuacct rw shared:9 - cgroup cgroup rw,cpu,cpuacct
        31 25 0:27 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory
        32 25 0:28 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw
        """;
    assertThat(Cgroups.directories("3:cpu,cpuacct:/docker/ab\n2:memory:/a:b\n0::/\n", mounts))
        .containsEntry("cpu", Path.of("/sys/fs/cgroup/cpu,cpuacct"))
        .containsEntry("memory", Path.of("/sys/fs/cgroup/memory/a:b"))
        .containsEntry("", Path.of("/sys/fs/cgroup/unified"));
  }

  @Test
  void aServiceUsesItsCgroupOnlyIfItsUnitAllowsThat() throws IOException {
    cgroup("system.slice", "cpu memory pids");
    Path service = cgroup("system.slice/a.service", "memory pids");
    Path leaf = cgroup("system.slice/a.service/signalbox", "");
    for (Path own : List.of(service, leaf)) {
      assertThat(Cgroups.in(Map.of("", own), false).description()).startsWith(Cgroups.FALLBACK);
      assertThat(Cgroups.in(Map.of("", own), true).description())
          .isEqualTo("cgroup v2 without cpu");
    }
  }
}
