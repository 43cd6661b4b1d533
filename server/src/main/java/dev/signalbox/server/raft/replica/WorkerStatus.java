package dev.signalbox.server.raft.replica;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.OptionalLong;

/**
 * How a worker stands.
 *
 * @param running how many attempts it has
 * @param attempts the first of them
 * @param silentNs for how long the leader has not heard of it; empty if this member does not lead
 */
public record WorkerStatus(
    WorkerId id,
    int slots,
    List<String> labels,
    int running,
    List<AttemptKey> attempts,
    OptionalLong silentNs) {}
