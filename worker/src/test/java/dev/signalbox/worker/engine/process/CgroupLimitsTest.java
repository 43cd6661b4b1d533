package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.posix.Cgroups;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests limits with this machine's cgroups. testing/cgroup-v2/run runs it on a v2 kernel. */
@Tag("slow")
@Tag("docker")
class CgroupLimitsTest extends ResourceLimitsContract {
  @Override
  List<String> prefix() {
    String found = Cgroups.find().description();
    assumeTrue(found.matches("cgroup v[12]"), found);
    return List.of();
  }

  @Test
  void aTaskHasItsOwnCgroupWithACpuQuotaUntilItEnds() throws Exception {
    String script =
        """
        line=$(grep -E '^0::/.*signalbox-|:cpu(,cpuacct)?:' /proc/self/cgroup)
        path=${line#*:*:}
        cd /sys/fs/cgroup/cpu$path 2>/dev/null || cd /sys/fs/cgroup$path
        pwd; cat cpu.cfs_quota_us 2>/dev/null || cut -d' ' -f1 cpu.max
        """;
    List<String> lines = output(start(script, Map.of("cpus", "0.5"))).lines().toList();
    assertThat(lines.getFirst()).matches(".*/signalbox-[0-9]+-[0-9]+");
    assertThat(lines.getLast()).isEqualTo("50000");
    recorder.await(() -> !Files.exists(Path.of(lines.getFirst())));
  }

  @Test
  void thePeakOfAShortAndSmallTaskIsNotMissed() {
    AttemptKey key =
        start("head -c 12000000 /dev/zero | tail -n 1 >/dev/null", Map.of("memory", "64MiB"));
    recorder.awaitEnd(key);
    assertThat(recorder.recorded(key).usage.peakMemoryBytes()).isBetween(12_000_000L, 24_000_000L);
  }
}
