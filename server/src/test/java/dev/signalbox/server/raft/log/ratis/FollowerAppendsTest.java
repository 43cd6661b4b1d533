package dev.signalbox.server.raft.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.server.raft.log.DiskGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real follower whose disk stalls while leaders append. */
@Tag("slow")
@Timeout(60)
final class FollowerAppendsTest {
  private static final String LOG_WRITER = "SegmentedRaftLogWorker.runWorker";
  private static final RaftGroupId GROUP =
      RaftGroupId.valueOf(UUID.fromString("51697a1b-0c00-4000-8000-000000000001"));

  private final CompletableFuture<Void> disk = new CompletableFuture<>();
  private final RatisLog log;
  private final RatisMember node;

  FollowerAppendsTest(@TempDir Path dir) throws IOException {
    CodeInjectionForTesting.put(LOG_WRITER, (_, _, _) -> disk.join() == null);
    var membership = RatisConfig.Membership.joiner("f", (_, _) -> new byte[0]);
    log =
        LogFixture.start(
            new RatisConfig(
                dir, membership, RatisConfig.Snapshots.DEFAULT, DiskGate.Limits.DEFAULT),
            new SumApplier());
    node = Objects.requireNonNull(log.node());
  }

  @AfterEach
  void close() {
    disk.complete(null);
    log.close();
    CodeInjectionForTesting.remove(LOG_WRITER);
  }

  private CompletableFuture<AppendEntriesReplyProto> append(String leader, long term, int count)
      throws IOException {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(term).setLeaderCommit(-1);
    request
        .setInitializing(true)
        .getServerRequestBuilder()
        .setRequestorId(RaftPeerId.valueOf(leader).toByteString())
        .setReplyId(RaftPeerId.valueOf("f").toByteString())
        .getRaftGroupIdBuilder()
        .setId(GROUP.toByteString());
    for (int index = 0; index < count; index++) {
      request
          .addEntriesBuilder()
          .setTerm(term)
          .setIndex(index)
          .getStateMachineLogEntryBuilder()
          .setClientId(ClientId.randomId().toByteString());
    }
    return node.appends().tryAppend(request.build()).orElseThrow();
  }

  @Test
  void entriesOfANewLeaderReplaceThoseThatAreStillBeingWritten() throws Exception {
    var old = append("a", 1, 1);
    var next = append("b", 2, 2);
    disk.complete(null);

    assertThat(next.get().getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
    assertThat(node.division().getRaftLog().getLastEntryTermIndex())
        .isEqualTo(TermIndex.valueOf(2, 1));
    assertThatThrownBy(old::get).hasMessageContaining("not stored in this term");
  }

  @Test
  void resentEntriesAreNotAcknowledgedBeforeTheyAreWritten() throws Exception {
    var _ = append("a", 1, 1);
    var resent = append("a", 1, 1);
    assertThatThrownBy(() -> resent.get(300, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    disk.complete(null);

    assertThat(resent.get().getResult()).isEqualTo(AppendEntriesReplyProto.AppendResult.SUCCESS);
    assertThat(node.division().getRaftLog().getFlushIndex()).isZero();
  }
}
