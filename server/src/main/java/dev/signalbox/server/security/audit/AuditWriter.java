package dev.signalbox.server.security.audit;

import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.platform.metrics.Scrape;
import dev.signalbox.server.rpc.Caller;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queues this server's entries, and writes them in batches. Overflow is dropped and counted. */
final class AuditWriter {
  private static final Logger LOG = LoggerFactory.getLogger(AuditWriter.class);

  /** An estimate of the heap that an entry or a call takes, apart from its text. */
  private static final int OVERHEAD_BYTES = 1_024;

  private static final int BATCH_MAX = 5_000;

  interface Sink {
    void add(List<AuditEntry> entries) throws IOException;
  }

  private record Pending(Supplier<List<AuditEntry>> entries, long bytes) {}

  private final String server;
  private final String origin;
  private final Sink sink;
  private final InstantSource clock;
  private final long bytesMax;
  private final Queue<Pending> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final LongAdder written = new LongAdder();
  private final LongAdder dropped = new LongAdder();

  // Guards the backlog and its counters.
  private final ReentrantLock flushing = new ReentrantLock(true);
  private final ArrayDeque<AuditEntry> backlog = new ArrayDeque<>();
  private long backlogBytes;
  private long sequence;
  private long droppedRecorded;
  private volatile boolean failing;

  /** {@code bytesMax} limits the queue, and also the entries that wait for the disk. */
  AuditWriter(String server, Sink sink, InstantSource clock, long bytesMax) {
    this.server = server;
    this.origin = server + "-" + UUID.randomUUID().toString().substring(24);
    this.sink = sink;
    this.clock = clock;
    this.bytesMax = bytesMax;
  }

  String origin() {
    return origin;
  }

  /**
   * Queues entries without blocking, or drops them if the queue is full.
   *
   * @param entries evaluated by the thread that flushes
   * @param retainedBytes the memory that the supplier retains until then
   */
  void offer(Supplier<List<AuditEntry>> entries, long retainedBytes) {
    long bytes = retainedBytes + OVERHEAD_BYTES;
    if (queuedBytes.getAndAdd(bytes) > bytesMax) {
      queuedBytes.addAndGet(-bytes);
      dropped.increment();
    } else {
      queue.add(new Pending(entries, bytes));
    }
  }

  /** Whether the queue stays under half full. The other half is left for small entries. */
  boolean hasRoom(long bytes) {
    return queuedBytes.get() + bytes < bytesMax / 2;
  }

  /** Makes everything durable that has been offered. After a failure, the next call tries again. */
  void flush() throws IOException {
    flushing.lock();
    try {
      IOException failure = null;
      for (int left = queue.size(); left > 0; left--) {
        describe(queue.remove());
        if (backlogBytes > bytesMax / 2 && failure == null) {
          failure = write().orElse(null);
        }
      }
      failure = failure == null ? write().orElse(null) : failure;
      if (failure == null && dropped.sum() > droppedRecorded) {
        recordDropped();
        failure = write().orElse(null);
      }
      report(failure);
    } finally {
      flushing.unlock();
    }
  }

  private void describe(Pending pending) {
    queuedBytes.addAndGet(-pending.bytes());
    try {
      for (AuditEntry entry : pending.entries().get()) {
        if (backlogBytes > bytesMax && (failing || write().isPresent())) {
          dropped.add(entry.getCount());
        } else {
          append(entry);
        }
      }
    } catch (RuntimeException e) {
      dropped.increment();
      LOG.error("event=audit-entry-not-described", e);
    }
  }

  /** Assigns the id before the first write, so that a retry never stores the entry twice. */
  private void append(AuditEntry entry) {
    AuditEntry numbered =
        entry.toBuilder().setServer(server).setId(AuditStore.id(origin, ++sequence)).build();
    backlog.add(numbered);
    backlogBytes += numbered.getSerializedSize() + OVERHEAD_BYTES;
  }

  private Optional<IOException> write() {
    while (!backlog.isEmpty()) {
      List<AuditEntry> batch = backlog.stream().limit(BATCH_MAX).toList();
      try {
        sink.add(batch);
      } catch (IOException e) {
        if (!failing) {
          LOG.error(
              "event=audit-write-failed action=\"retry; entries are dropped when the buffer is full\" reason={}",
              Quoting.quote(String.valueOf(e.getCause() == null ? e : e.getCause().getMessage())));
        }
        failing = true;
        return Optional.of(e);
      }
      batch.forEach(_ -> backlogBytes -= backlog.remove().getSerializedSize() + OVERHEAD_BYTES);
      written.add(batch.size());
    }
    return Optional.empty();
  }

  private void recordDropped() {
    long count = dropped.sum() - droppedRecorded;
    droppedRecorded += count;
    LOG.error("event=audit-entries-dropped count={}", count);
    append(
        AuditEntry.newBuilder()
            .setTime(AuditTimes.timestamp(clock.instant()))
            .setCaller(Caller.SYSTEM.name())
            .setOperation("Audit/Dropped")
            .setResource("cluster")
            .setOutcome(CallEntries.FAILED)
            .setErrorCode(ErrorCode.AUDIT_NOT_WRITTEN.id())
            .setCount(count)
            .build());
  }

  private void report(@Nullable IOException failure) throws IOException {
    if (failure != null) {
      throw failure;
    }
    if (failing) {
      failing = false;
      LOG.info("event=audit-write-resumed");
    }
  }

  /** Logs how many entries could not be written before shutdown. */
  void abandon() {
    flushing.lock();
    try {
      LOG.error(
          "event=audit-entries-dropped count={}", backlog.size() + dropped.sum() - droppedRecorded);
    } finally {
      flushing.unlock();
    }
  }

  void metrics(Scrape scrape) {
    scrape.counter(
        "signalbox_audit_entries_total",
        "Audit entries that this server has recorded.",
        written.sum());
    scrape.counter(
        "signalbox_audit_entries_dropped_total",
        "Audit entries that were lost because they could not be written.",
        dropped.sum());
    scrape.gauge(
        "signalbox_audit_write_failing", "1 while the audit log cannot be written.", failing);
  }
}
