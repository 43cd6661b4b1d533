package dev.signalbox.server.raft.replica;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.OptionalLong;

/**
 * The status of a worker.
 *
 * @param running the number of its attempts
 * @param attempts the first of those attempts
 * @param silentNs the time since its last contact with the leader; empty on a follower
 */
public record WorkerStatus(
    WorkerId id,
    int slots,
    List<String> labels,
    int running,
    int slotsUsed,
    List<AttemptKey> attempts,
    OptionalLong silentNs) {}
