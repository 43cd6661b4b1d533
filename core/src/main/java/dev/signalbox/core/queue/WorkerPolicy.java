package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.run.WorkerId;
import java.util.List;
import java.util.TreeSet;

/**
 * The worker settings that are replicated, so that they survive a change of leader.
 *
 * @param drained sorted ids of the workers that get no new tasks. An id stays while its worker is
 *     offline, so that a drain outlasts a reboot.
 * @param leaseMs the longest lease that a worker may still hold; 0 if no leader has recorded one
 */
public record WorkerPolicy(List<String> drained, long leaseMs) {
  public static final WorkerPolicy NONE = new WorkerPolicy(List.of(), 0);

  public WorkerPolicy {
    drained = List.copyOf(drained);
  }

  public boolean isDrained(WorkerId worker) {
    return drained.contains(worker.value());
  }

  public WorkerPolicy withDrained(WorkerId worker, boolean drain) {
    TreeSet<String> ids = new TreeSet<>(drained);
    if (drain) {
      ids.add(worker.value());
    } else {
      ids.remove(worker.value());
    }
    return new WorkerPolicy(List.copyOf(ids), leaseMs);
  }

  public WorkerPolicy withLeaseMs(long other) {
    return new WorkerPolicy(drained, other);
  }

  public void write(ByteWriter out) {
    out.strings(drained, drained.size()).varint(leaseMs);
  }

  public static WorkerPolicy read(ByteReader in) {
    return new WorkerPolicy(in.strings(), in.varint());
  }
}
