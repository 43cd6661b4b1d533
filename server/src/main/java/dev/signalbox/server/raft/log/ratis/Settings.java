package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.server.raft.log.Log;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Our settings of Ratis: each differs from its default for the reason given. */
final class Settings {
  /** Space is preallocated so that syncing an append need not change the file's size. */
  static final long PREALLOCATED_BYTES = 1 << 20;

  /** Small segments: a purge can only drop whole ones. */
  private static final long SEGMENT_BYTES_MAX = 16 << 20;

  /** Ratis's default of 16 MiB exceeds the message size limit between servers. */
  private static final int SNAPSHOT_CHUNK_BYTES = 1 << 20;

  /** The maximum overhead that Ratis and our header add to an entry. */
  private static final int ENVELOPE_BYTES_MAX = 64 << 10;

  /** A shorter timeout replaces a dead leader sooner, but may mistake a pause for a failure. */
  private static final TimeDuration ELECTION_MIN = millis(400);

  private static final TimeDuration ELECTION_MAX = millis(800);
  private static final TimeDuration STEP_DOWN = millis(2_000);
  private static final TimeDuration NEVER = TimeDuration.valueOf(36_500, TimeUnit.DAYS);

  private Settings() {}

  /** {@code alone} means that this member is the only voter at start-up. */
  static RaftProperties of(RatisConfig config, boolean alone) {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(config.dir().toFile()));
    log(properties, Math.min(SEGMENT_BYTES_MAX, config.snapshots().bytesMax() / 4));
    limits(properties);
    // We trigger snapshots and purge the log ourselves; see StateMachineBridge.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    // The retry cache is not needed, because our state machine detects retries by request id.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, seconds(1));
    // A long JVM pause must not close the server. A paused leader with followers still steps down.
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    properties.set("raft.rpc.type", MemberRpc.class.getName());
    elections(properties, alone);
    return properties;
  }

  private static void elections(RaftProperties properties, boolean alone) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, ELECTION_MIN);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, ELECTION_MAX);
    if (alone) {
      // There are no other voters to wait for, so start the election at once.
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(1));
      RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(1));
    }
    // A leader without a quorum steps down, so that clients get an error instead of waiting.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, STEP_DOWN);
    // A joining member may be syncing a received snapshot, or in a GC pause while loading it.
    RaftServerConfigKeys.setStagingTimeout(properties, seconds(10));
    // Allows growing from one member to three in one change, once the new ones have caught up.
    RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
  }

  private static void log(RaftProperties properties, long segmentBytes) {
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, bytes(segmentBytes));
    RaftServerConfigKeys.Log.setPreallocatedSize(
        properties, bytes(Math.min(PREALLOCATED_BYTES, segmentBytes)));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, bytes(16 << 20));
    // Metadata costs an entry and an fsync per commit, only to restore the commit index sooner.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // All entries that queued up during one fsync share the next.
    RaftServerConfigKeys.Log.setForceSyncNum(properties, 1024);
    // With this option, Ratis acknowledges entries that it has dropped; see FollowerAppends.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    // Never skip corrupt entries. SegmentCheck has already truncated a torn tail.
    RaftServerConfigKeys.Log.setCorruptionPolicy(
        properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
  }

  private static void limits(RaftProperties properties) {
    int entryBytesMax = Log.ENTRY_BYTES_MAX + ENVELOPE_BYTES_MAX;
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, bytes(entryBytesMax));
    RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
        properties, bytes(SNAPSHOT_CHUNK_BYTES));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, bytes(entryBytesMax + 8));
    // Higher than RatisLog's limits, which apply first and give the caller a specific error.
    RaftServerConfigKeys.Write.setElementLimit(properties, 16_384);
    RaftServerConfigKeys.Write.setByteLimit(properties, bytes(256 << 20));
    RaftServerConfigKeys.Log.setQueueElementLimit(properties, 16_384);
    RaftServerConfigKeys.Log.setQueueByteLimit(properties, bytes(256 << 20));
  }

  private static SizeInBytes bytes(long count) {
    return SizeInBytes.valueOf(count);
  }

  private static TimeDuration millis(long count) {
    return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
  }

  private static TimeDuration seconds(long count) {
    return TimeDuration.valueOf(count, TimeUnit.SECONDS);
  }
}
