package dev.signalbox.worker.posix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerMemoryTest {
  @TempDir Path cgroup;

  @ParameterizedTest
  @CsvSource({
    "1, 4096, , 4096",
    "0, 4096, , 0",
    "1, max, , 0",
    "1, 4096, off, 0",
    "0, 4096, on, 4096"
  })
  void onlyALimitedCgroupThatIsKilledAsAWholeIsGuarded(
      String group, String max, @Nullable String mode, long limitBytes) throws IOException {
    Files.writeString(cgroup.resolve("memory.oom.group"), group + "\n");
    Files.writeString(cgroup.resolve("memory.max"), max + "\n");
    assertThat(ContainerMemory.in(cgroup, mode).map(ContainerMemory::limitBytes).orElse(0L))
        .isEqualTo(limitBytes);
  }
}
