package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.WorkerId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The worker settings that are replicated, so that they survive a change of leader.
 *
 * @param drained sorted ids of the workers that get no new tasks. An id stays while its worker is
 *     offline, so that a drain outlasts a reboot.
 * @param leaseMs the longest lease that a worker may still hold; 0 if no leader has recorded one
 * @param deadlines by worker id, the log time at which a drain stops the remaining attempts
 */
public record WorkerPolicy(List<String> drained, long leaseMs, SortedMap<String, Long> deadlines) {
  public static final WorkerPolicy NONE = new WorkerPolicy(List.of(), 0, new TreeMap<>());

  public WorkerPolicy {
    drained = List.copyOf(drained);
    deadlines = Collections.unmodifiableSortedMap(new TreeMap<>(deadlines));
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
    return new WorkerPolicy(List.copyOf(ids), leaseMs, deadlines).withDeadline(worker, 0);
  }

  /** Sets the deadline of the worker's drain, or removes it if the time is 0. */
  WorkerPolicy withDeadline(WorkerId worker, long timeMs) {
    TreeMap<String, Long> all = new TreeMap<>(deadlines);
    all.compute(worker.value(), (_, _) -> timeMs == 0 ? null : timeMs);
    return new WorkerPolicy(drained, leaseMs, all);
  }

  public long nextDeadlineMs() {
    return deadlines.isEmpty() ? Long.MAX_VALUE : Collections.min(deadlines.values());
  }

  public WorkerPolicy withLeaseMs(long other) {
    return new WorkerPolicy(drained, other, deadlines);
  }

  public void write(ByteWriter out) {
    out.strings(drained, drained.size()).varint(leaseMs);
    deadlines.forEach((id, timeMs) -> out.uses(Feature.ELASTIC_WORKERS).string(id).varint(timeMs));
  }

  /** Reads to the end of the input. */
  public static WorkerPolicy read(ByteReader in) {
    List<String> drained = in.strings();
    long leaseMs = in.varint();
    SortedMap<String, Long> deadlines = new TreeMap<>();
    while (in.remaining() > 0) {
      deadlines.put(in.string(), in.varint());
    }
    return new WorkerPolicy(drained, leaseMs, deadlines);
  }
}
