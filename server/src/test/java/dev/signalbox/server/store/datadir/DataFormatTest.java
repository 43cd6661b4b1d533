package dev.signalbox.server.store.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.platform.DataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataFormatTest {
  /** The level that a directory with these files replays at, or the error code. */
  private static String levelOf(Path dir, String files) throws Exception {
    Files.createDirectories(dir.resolve("raft"));
    for (String file : files.split(" ", -1)) {
      String[] parts = (file + "=").split("=", -1);
      Files.writeString(dir.resolve(parts[0]), parts[1] + "\n");
    }
    try (DataDir data = DataDir.take(dir)) {
      return new DataFormat(data).replay().first().name();
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).split(":", -1)[0];
    }
  }

  @ParameterizedTest
  @CsvSource({
    "server.key, L2",
    "raft/VERSION=1, L1",
    "raft/VERSION=1 raft/group.conf server.address.last, L2",
    "raft/VERSION=1 raft/group.conf founding, L2",
    "raft/VERSION=3 raft/group.conf, L2",
    "raft/VERSION=3 log-starts-at-level-1 server.address.last, L1",
    "raft/VERSION=1 log-starts-at-level-1 server.address.last member, L1",
    // Release 0.2.0 failed to start here, or a backup left out the marker files.
    "raft/VERSION=1 raft/group.conf, SB-UPGRADE-300",
    "raft/VERSION=1 raft/group.conf replay-level=1, L1",
    // This release failed to start here, and then release 0.2.0 ran.
    "raft/VERSION=1 log-starts-at-level-1 server.address.last, SB-UPGRADE-300",
    "raft/VERSION=1 log-starts-at-level-1 server.address.last replay-level=2, L2",
    "raft/VERSION=1 replay-level=first, SB-UPGRADE-300"
  })
  void replayLevelComesFromTheFilesOrTheOperator(String files, String expected, @TempDir Path dir)
      throws Exception {
    assertThat(levelOf(dir, files)).isEqualTo(expected);
  }

  @Test
  void aFailedStartDoesNotChangeTheLevel(@TempDir Path dir) throws Exception {
    assertThat(levelOf(dir, "raft/VERSION=1")).isEqualTo("L1");
    assertThat(levelOf(dir, "raft/group.conf")).isEqualTo("L1");
  }
}
