package dev.signalbox.server.raft.log.ratis;

import static dev.signalbox.server.raft.log.ratis.LogFixture.append;
import static dev.signalbox.server.raft.log.ratis.LogFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.raft.log.DiskGate;
import dev.signalbox.server.raft.log.Group.Member;
import dev.signalbox.server.raft.log.Group.Members;
import dev.signalbox.server.raft.log.ratis.RatisConfig.Membership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members in one process exchange a snapshot that is larger than the message limit. */
@Tag("slow")
final class SnapshotTransferTest {
  private static final int SNAPSHOT_BYTES = 6 << 20;

  /** The first byte of a message that carries a snapshot chunk. */
  private static final byte SNAPSHOT = 2;

  private interface ChunkListener {
    void sending(SnapshotChunkProto chunk) throws IOException;
  }

  private final class Disk implements DiskGate.SpaceProbe {
    @Override
    public long usableBytes() {
      return usableBytes;
    }

    @Override
    public long totalBytes() {
      return 1L << 40;
    }
  }

  @TempDir Path dir;

  private final Map<String, RatisLog> logs = new ConcurrentHashMap<>();
  private final List<String> rejections = new CopyOnWriteArrayList<>();
  private final AtomicInteger transfers = new AtomicInteger();
  private volatile ChunkListener listener = chunk -> {};
  private volatile long usableBytes = 1L << 40;
  private RatisLog leader;
  private long entries;

  @BeforeEach
  void startLeader() throws Exception {
    open("n1").padSnapshots(SNAPSHOT_BYTES);
    leader = log("n1");
    await(leader::leading);
    appendAndSnapshot(3, 200);
  }

  @AfterEach
  void close() {
    logs.values().forEach(RatisLog::close);
  }

  @Test
  void largeSnapshotInstallsAndSurvivesARestart() throws Exception {
    Set<String> files = ConcurrentHashMap.newKeySet();
    listener = chunk -> files.add(chunk.getFileChunks(0).getFilename());
    SumApplier joiner = open("n2");
    addLearners("n2").join();
    assertReplicatesTo(joiner);
    assertThat(joiner.events()).contains("restore 3");
    assertThat(files)
        .containsExactlyInAnyOrder("sm/snapshot.1_3/MANIFEST", "sm/snapshot.1_3/state/sum");
    joiner.failSnapshots();
    stop("n2");
    assertReplicatesTo(open("n2"));
  }

  @Test
  void interruptedTransfersLeaveNoDirectories() throws Exception {
    listener =
        chunk -> {
          if (chunk.getRequestIndex() == 3 && transfers.get() < 3) {
            throw new IOException("connection lost");
          }
        };
    SumApplier joiner = open("n2");
    addLearners("n2").join();
    assertReplicatesTo(joiner);
    assertThat(transfers).hasValue(3);
    assertThat(transferDir()).isEmptyDirectory();

    stop("n2");
    Path leftByCrash = Files.createDirectories(transferDir().resolve("snapshot-1"));
    open("n2");
    assertThat(leftByCrash).doesNotExist();
  }

  @Test
  void joinerRestartsInTheMiddleOfATransfer() throws Exception {
    listener =
        chunk -> {
          if (chunk.getRequestIndex() == 3) {
            throw new IOException("connection lost");
          }
        };
    open("n2");
    CompletableFuture<Void> joined = addLearners("n2");
    await(() -> transfers.get() > 1);
    stop("n2");
    SumApplier joiner = open("n2");
    listener = chunk -> {};
    joined.join();
    assertReplicatesTo(joiner);
  }

  @Test
  void chunkThatOutlivesItsLogLeavesTheDirectoryAlone() throws Exception {
    open("n2");
    RatisMember closed = Objects.requireNonNull(log("n2").node());
    stop("n2");
    Path transfer = Files.createDirectories(transferDir().resolve("snapshot-1"));
    var late =
        InstallSnapshotRequestProto.newBuilder()
            .setSnapshotChunk(SnapshotChunkProto.newBuilder().setRequestId("1"))
            .build();

    assertThatThrownBy(() -> closed.bridge().receiver().receive(closed.server(), late))
        .isInstanceOf(IOException.class);
    assertThat(transfer).exists();
  }

  @Test
  void damagedSnapshotIsRejectedBeforeTheLogIsPurged() throws Exception {
    leaveLearnerBehind();
    List<String> segments = LogFixture.segments(config("n2"));
    List<String> snapshots = LogFixture.snapshots(config("n2"));
    Files.write(newestSnapshot().resolve("state/sum"), new byte[] {'0'}, StandardOpenOption.WRITE);
    SumApplier learner = open("n2");
    awaitRejection("checksum is wrong");
    assertThat(LogFixture.segments(config("n2"))).isNotEmpty().isEqualTo(segments);
    assertThat(LogFixture.snapshots(config("n2"))).isEqualTo(snapshots);

    appendAndSnapshot(1, 200);
    assertReplicatesTo(learner);
    assertThat(LogFixture.snapshots(config("n2"))).hasSize(1);
  }

  @Test
  void crashBetweenInstallAndPurgeIsRecovered() throws Exception {
    leaveLearnerBehind();
    copyNewestSnapshotToLearner();
    SumApplier learner = open("n2");
    learner.failSnapshots();
    assertReplicatesTo(learner);
    stop("n2");
    assertReplicatesTo(open("n2"));
  }

  @Test
  void damagedSnapshotWithoutALogIsRejected() throws Exception {
    leaveLearnerBehind();
    stop("n1");
    Path installed = copyNewestSnapshotToLearner();
    open("n2");
    stop("n2");
    Files.delete(installed.resolve("state/sum"));
    assertThatThrownBy(() -> open("n2")).hasMessageContaining("SB-LOG-500");
  }

  @Test
  void transferWaitsForDiskSpace() throws Exception {
    usableBytes = DiskGate.Limits.DEFAULT.hardFreeMin() + SNAPSHOT_BYTES / 2;
    SumApplier joiner = open("n2");
    CompletableFuture<Void> joined = addLearners("n2");
    awaitRejection("SB-DISK-507");
    usableBytes = 1L << 40;
    joined.join();
    assertReplicatesTo(joiner);
  }

  @Test
  void leaderKeepsTheLogThatFollowsASnapshotInTransfer() throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    listener =
        chunk -> {
          if (chunk.getRequestIndex() == 3) {
            started.complete(true);
            resume.join();
          }
        };
    SumApplier joiner = open("n2");
    CompletableFuture<Void> joined = addLearners("n2");
    await(started::isDone);
    try {
      appendAndSnapshot(9, 2 << 20);
      appendAndSnapshot(1, 200);
    } finally {
      resume.complete(true);
    }
    joined.join();
    assertReplicatesTo(joiner);
    assertThat(transfers).hasValue(1);
  }

  @Test
  void learnerKeepsReplicatingAfterAnotherJoinTimesOut() throws Exception {
    SumApplier learner = open("n2");
    addLearners("n2").join();
    assertThatThrownBy(addLearners("n2", "n3")::join).hasMessageContaining("NOPROGRESS");
    assertReplicatesTo(learner);
    SumApplier joiner = open("n3");
    addLearners("n2", "n3").join();
    assertReplicatesTo(joiner);
  }

  /** Leaves n2 stopped, with a log that ends before the leader's begins. */
  private void leaveLearnerBehind() throws Exception {
    SumApplier learner = open("n2");
    addLearners("n2").join();
    assertReplicatesTo(learner);
    stop("n2");
    appendAndSnapshot(3, 200);
    // A restart begins a new segment, so that the old one can be purged.
    stop("n1");
    open("n1").padSnapshots(SNAPSHOT_BYTES);
    leader = log("n1");
    await(leader::leading);
    appendAndSnapshot(1, 200);
    Path purged = LogFixture.current(config("n1")).resolve("log_0-" + (leader.snapshotIndex() - 2));
    await(() -> !Files.exists(purged));
  }

  private Path newestSnapshot() throws IOException {
    return RatisMember.snapshotDir(config("n1"))
        .resolve(LogFixture.snapshots(config("n1")).getLast());
  }

  private Path copyNewestSnapshotToLearner() throws IOException {
    Path copy = RatisMember.snapshotDir(config("n2")).resolve(newestSnapshot().getFileName());
    LogFixture.copy(newestSnapshot(), copy);
    return copy;
  }

  private Path transferDir() {
    return RatisMember.snapshotDir(config("n2")).resolveSibling("tmp");
  }

  private void awaitRejection(String reason) throws InterruptedException {
    await(() -> rejections.stream().anyMatch(message -> message.contains(reason)));
  }

  private void appendAndSnapshot(int count, int bytes) throws Exception {
    append(leader, entries + 1, entries + count, bytes);
    entries += count;
    leader.requestSnapshot();
    await(() -> leader.snapshotIndex() == leader.appliedIndex());
  }

  private void assertReplicatesTo(SumApplier follower) throws Exception {
    entries++;
    append(leader, entries, entries);
    await(() -> follower.count() == entries);
    assertThat(follower.hash()).isEqualTo(SumApplier.hashOf(entries));
  }

  private CompletableFuture<Void> addLearners(String... ids) {
    Members members =
        new Members(
            List.of(new Member("n1", "n1")), Stream.of(ids).map(id -> new Member(id, id)).toList());
    return leader.group().change(members).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS);
  }

  private RatisConfig config(String id) {
    Membership membership =
        id.equals("n1")
            ? Membership.founder(id, id, this::call)
            : Membership.joiner(id, this::call);
    return new RatisConfig(
        dir.resolve(id), membership, RatisConfig.Snapshots.DEFAULT, DiskGate.Limits.DEFAULT);
  }

  private SumApplier open(String id) throws IOException {
    SumApplier applier = new SumApplier();
    logs.put(id, LogFixture.start(config(id), applier, new Disk()));
    return applier;
  }

  private RatisLog log(String id) {
    return Objects.requireNonNull(logs.get(id));
  }

  private void stop(String id) {
    Objects.requireNonNull(logs.remove(id)).close();
  }

  private byte[] call(String address, byte[] request) throws IOException {
    RatisLog target = logs.get(address);
    if (target == null || request.length > MemberChannels.MESSAGE_BYTES_MAX) {
      throw new IOException("cannot deliver " + request.length + " bytes to " + address);
    }
    if (request[0] == SNAPSHOT) {
      SnapshotChunkProto chunk =
          InstallSnapshotRequestProto.parser()
              .parseFrom(request, 1, request.length - 1)
              .getSnapshotChunk();
      if (chunk.getRequestIndex() == 0) {
        transfers.incrementAndGet();
      }
      listener.sending(chunk);
    }
    try {
      return target.group().receive(request);
    } catch (IOException e) {
      rejections.add(e.toString());
      throw e;
    }
  }
}
