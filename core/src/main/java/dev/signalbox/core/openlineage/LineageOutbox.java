package dev.signalbox.core.openlineage;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.run.RunId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The events that the endpoint has yet to accept, oldest first. Readers need the state's lock. */
public final class LineageOutbox {
  /**
   * The outbox size above which new runs get no events. Runs that already have a START event can
   * add their end event until the outbox is twice this size.
   */
  public static final long BYTES_MAX = 16L * 1024 * 1024;

  /**
   * A copy of the counters and of the oldest events.
   *
   * @param first the number of the oldest event. Numbers are never reused
   * @param overflowed events that did not fit
   * @param rejected events that the endpoint rejected
   * @param droppedMs when the latest of either was dropped; 0 if none was
   */
  public record View(
      boolean enabled,
      long first,
      List<LineageEvent> oldest,
      int pending,
      long overflowed,
      long rejected,
      long droppedMs) {}

  /** By their numbers. */
  private SortedTree<Map.Entry<Long, LineageEvent>> events =
      SortedTree.empty(Map.Entry.comparingByKey());

  /** The datasets reported so far by each live run that has a START event. */
  private SortedTree<Map.Entry<Long, DatasetUse>> open =
      SortedTree.empty(Map.Entry.comparingByKey());

  private boolean enabled;
  private long first;
  private long bytes;
  private long overflowed;
  private long rejected;
  private long droppedMs;

  public boolean isEnabled() {
    return enabled;
  }

  public long bytes() {
    return bytes;
  }

  /** Whether the outbox was ever used, and so must be included in snapshots. */
  public boolean wasUsed() {
    return enabled || first > 0;
  }

  public View view(int eventsMax) {
    return new View(
        enabled,
        first,
        events.stream().limit(eventsMax).map(Map.Entry::getValue).toList(),
        events.size(),
        overflowed,
        rejected,
        droppedMs);
  }

  /** The datasets that the run has reported. Empty unless its START event was added. */
  public Optional<DatasetUse> reportedBy(RunId run) {
    return open.find(unreported(run)).map(Map.Entry::getValue);
  }

  public boolean hasRoomFor(RunId run) {
    return bytes < (reportedBy(run).isPresent() ? 2 * BYTES_MAX : BYTES_MAX);
  }

  /**
   * Truncates the dataset lists to one name more than an event may list. The extra name shows the
   * code that sends the event that the list is incomplete.
   */
  public static DatasetUse bounded(DatasetUse use) {
    return new DatasetUse(
        use.reads().stream().limit(DatasetUse.NAMES_MAX + 1).toList(),
        use.produces().stream().limit(DatasetUse.NAMES_MAX + 1).toList());
  }

  public void change(OutboxChange change) {
    switch (change) {
      case OutboxChange.Enabled(boolean on) -> {
        enabled = on;
        if (!on) {
          removeBefore(Long.MAX_VALUE);
          open = SortedTree.empty(Map.Entry.comparingByKey());
        }
      }
      case OutboxChange.Added(LineageEvent event) -> {
        add(event);
        if (event.state().terminal()) {
          open = open.without(unreported(event.run()));
        } else {
          open = open.with(unreported(event.run()));
        }
      }
      case OutboxChange.Reported e ->
          reportedBy(e.run())
              .ifPresent(
                  before ->
                      open =
                          open.with(Map.entry(e.run().value(), bounded(before.and(e.datasets())))));
      case OutboxChange.Overflowed e -> {
        open = open.without(unreported(e.run()));
        overflowed += e.events();
        droppedMs = e.timeMs();
      }
      case OutboxChange.Sent e -> {
        if (e.dropped() && e.next() > first && events.size() > 0) {
          rejected++;
          droppedMs = e.timeMs();
        }
        removeBefore(e.next());
      }
    }
  }

  private static Map.Entry<Long, DatasetUse> unreported(RunId run) {
    return Map.entry(run.value(), DatasetUse.NONE);
  }

  private void add(LineageEvent event) {
    events = events.with(Map.entry(first + events.size(), event));
    bytes += event.bytes();
  }

  private void removeBefore(long number) {
    while (first < number && events.size() > 0) {
      var oldest = events.stream().findFirst().orElseThrow();
      events = events.without(oldest);
      bytes -= oldest.getValue().bytes();
      first++;
    }
  }

  /** Captures the outbox for a snapshot in constant time. */
  public Consumer<ByteWriter> writer() {
    View now = view(0);
    var pending = events;
    var reported = open;
    return out -> {
      out.bool(now.enabled())
          .varint(now.first())
          .varint(now.overflowed())
          .varint(now.rejected())
          .varint(now.droppedMs());
      out.list(pending.stream().map(Map.Entry::getValue).toList(), LineageEvent::write)
          .varint(reported.size());
      reported.stream().forEach(run -> run.getValue().write(out.varint(run.getKey())));
    };
  }

  public void read(ByteReader in) {
    enabled = in.bool();
    first = in.varint();
    overflowed = in.varint();
    rejected = in.varint();
    droppedMs = in.varint();
    in.list(LineageEvent::read).forEach(this::add);
    for (int count = in.count(in.remaining()); count > 0; count--) {
      open = open.with(Map.entry(in.varint(), DatasetUse.read(in)));
    }
  }
}
