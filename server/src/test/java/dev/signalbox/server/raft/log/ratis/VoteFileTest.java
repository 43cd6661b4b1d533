package dev.signalbox.server.raft.log.ratis;

import static dev.signalbox.server.raft.log.ratis.LogFixture.append;
import static dev.signalbox.server.raft.log.ratis.LogFixture.open;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery of Ratis' term and vote file after a full disk has truncated it. */
final class VoteFileTest {
  @TempDir Path dir;

  @Test
  void aLogWhoseVoteFileWasCutOpensWithAllItsEntries() throws Exception {
    RatisConfig config = RatisConfig.single(dir.resolve("raft"));
    Path file = LogFixture.current(config).resolve("raft-meta");
    int entries = 0;
    for (int left : new int[] {-1, 0, 30, -2}) {
      if (left != -1) {
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, left < 0 ? whole.length + left : left));
      }
      SumApplier applier = SumApplier.withoutSnapshots();
      try (RatisLog log = open(config, applier)) {
        assertThat(applier.count()).isEqualTo(entries);
        append(log, entries + 1, entries + 3);
        entries += 3;
        assertThat(applier.hash()).isEqualTo(SumApplier.hashOf(entries));
      }
    }
  }

  @Test
  void possibleLostVoteSkipsAheadToAnUnusedTerm() throws Exception {
    Path file = dir.resolve("raft-meta");
    Files.writeString(file, "term=7\nvotedFor=n");
    VoteFile.repair(dir, 7, true);
    assertThat(Files.readString(file)).isEqualTo("term=1000007\nvotedFor=\n");
  }

  @Test
  void intactFileIsUnchanged() throws Exception {
    Path file = dir.resolve("raft-meta");
    String whole = "#a comment\nvotedFor=n1\nterm=7\n";
    Files.writeString(file, whole);
    VoteFile.repair(dir, 1, false);
    assertThat(Files.readString(file)).isEqualTo(whole);
  }
}
