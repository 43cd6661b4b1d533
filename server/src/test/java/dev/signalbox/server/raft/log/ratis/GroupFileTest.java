package dev.signalbox.server.raft.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupFileTest {
  @TempDir Path temp;
  private Path file;
  private GroupFile group;

  @BeforeEach
  void make() throws IOException {
    Path current = Files.createDirectories(temp.resolve("group/current"));
    file = current.resolve("raft-meta.conf");
    group = new GroupFile(current, temp);
  }

  private static RaftConfigurationProto members(String... ids) {
    RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
    for (String id : ids) {
      members.addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8(id)));
    }
    return members.build();
  }

  private static byte[] entry(String... ids) {
    return LogEntryProto.newBuilder()
        .setTerm(2)
        .setIndex(7)
        .setConfigurationEntry(members(ids))
        .build()
        .toByteArray();
  }

  @Test
  void restoresAFileThatAFullDiskTruncated() throws IOException {
    Files.write(file, entry("n1"));
    group.repair();
    Files.write(file, new byte[0]);
    group.repair();
    assertThat(file).hasBinaryContent(entry("n1"));

    group.changed(2, 7, members("n1", "n2", "n3"));
    Files.write(file, new byte[] {9, 9});
    group.repair();
    assertThat(file).hasBinaryContent(entry("n1", "n2", "n3"));
  }

  @Test
  void recoveryWithoutACopyNeedsTheCompleteLog() throws IOException {
    Files.write(file, new byte[0]);
    Files.createFile(file.resolveSibling("log_inprogress_0"));
    group.repair();
    assertThat(file).doesNotExist();

    Files.write(file, new byte[0]);
    Files.move(file.resolveSibling("log_inprogress_0"), file.resolveSibling("log_inprogress_9"));
    assertThatThrownBy(group::repair)
        .isInstanceOf(LogDamagedException.class)
        .hasMessageContaining("SB-LOG-500");
  }
}
