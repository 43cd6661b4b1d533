package dev.signalbox.core.queue;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.collect.SharedList;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The output size of each namespace's finished runs. It sums what attempts have reported, so it
 * does not depend on where the files are, or on their copies. Runs are grouped into one-hour
 * periods by end time, and each period expires as a whole.
 */
public final class StoredOutput {
  private static final long PERIOD_MS = 3_600_000;

  /** The runs that ended between the two wall times, which are inclusive. */
  private record Period(long firstMs, long lastMs, long bytes) {}

  /** Each namespace's periods, oldest first unless the clock was set back. */
  private ByName<List<Period>> periods = ByName.empty();

  private ByName<Long> totals = ByName.empty();
  private SortedMap<String, Long> retained = new TreeMap<>();
  private long expiredUntilMs;

  /**
   * The leader's report of which stored output remains after retention.
   *
   * @param untilMs one-hour periods of output that ended by this time no longer count
   * @param retained each namespace's bytes from those periods that retention has kept
   */
  public record Expiry(long untilMs, SortedMap<String, Long> retained) {
    public Expiry {
      retained = Collections.unmodifiableSortedMap(new TreeMap<>(retained));
    }

    public void write(ByteWriter out) {
      out.uses(Feature.QUOTAS).varint(untilMs).varint(retained.size());
      retained.forEach((namespace, bytes) -> out.string(namespace).varint(bytes));
    }

    public static Expiry read(ByteReader in) {
      long untilMs = in.varint();
      SortedMap<String, Long> retained = new TreeMap<>();
      for (int count = in.count(in.remaining()); count > 0; count--) {
        retained.put(in.string(), in.varint());
      }
      return new Expiry(untilMs, retained);
    }
  }

  /** The total size of the logs, results and artifacts of the run's finished attempts. */
  public static long bytesOf(Run run) {
    long bytes = 0;
    for (int task = 0; task < run.tasks().size(); task++) {
      bytes += bytesOf(run, task);
    }
    return bytes;
  }

  static long bytesOf(Run run, int task) {
    long bytes = 0;
    for (Attempt attempt : run.task(task).attempts()) {
      bytes += attempt.outputBytes();
    }
    for (Blob archive : Artifacts.stored(run, task)) {
      bytes += archive.bytes();
    }
    return bytes;
  }

  long bytes(String namespace) {
    return totals.getOrDefault(namespace, 0L);
  }

  Stream<String> namespaces() {
    return totals.names();
  }

  /** A copy that can be read without the lock. Takes constant time, and needs the lock. */
  public StoredOutput frozen() {
    StoredOutput copy = new StoredOutput();
    copy.periods = periods;
    copy.totals = totals;
    copy.retained = retained;
    copy.expiredUntilMs = expiredUntilMs;
    return copy;
  }

  void add(String namespace, long endedMs, long bytes) {
    List<Period> own = periods.getOrDefault(namespace, List.of());
    if (own.isEmpty() || Math.abs(endedMs - own.getLast().firstMs()) >= PERIOD_MS) {
      own = SharedList.grown(own, new Period(endedMs, endedMs, bytes));
    } else {
      Period last = own.getLast();
      var longer =
          new Period(
              Math.min(last.firstMs(), endedMs),
              Math.max(last.lastMs(), endedMs),
              last.bytes() + bytes);
      own = SharedList.replaced(own, own.size() - 1, longer);
    }
    periods = periods.with(namespace, own);
    totals = ByName.counted(totals, namespace, bytes);
  }

  /** The last expiry that was applied. */
  public Expiry expiry() {
    return new Expiry(expiredUntilMs, retained);
  }

  /**
   * The time up to which output can expire: the latest period end before {@code beforeMs}, but at
   * least the previous expiry time (initially 0).
   */
  public long expiredUntilMs(long beforeMs) {
    return periods
        .values()
        .flatMap(own -> own.stream().filter(period -> period.lastMs() < beforeMs))
        .mapToLong(Period::lastMs)
        .reduce(expiredUntilMs, Math::max);
  }

  /** Each namespace's earliest run end that still counts after an expiry at {@code untilMs}. */
  public Map<String, Long> countedFromMs(long untilMs) {
    Map<String, Long> starts = new TreeMap<>();
    forEach(
        (namespace, own) ->
            own.stream()
                .filter(period -> period.lastMs() > untilMs)
                .forEach(period -> starts.merge(namespace, period.firstMs(), Math::min)));
    return starts;
  }

  public void expire(Expiry expiry) {
    forEach(
        (namespace, own) ->
            put(
                namespace,
                own.stream().filter(period -> period.lastMs() > expiry.untilMs()).toList()));
    recount(expiry);
  }

  private void forEach(BiConsumer<String, List<Period>> action) {
    periods.entries().forEach(each -> action.accept(each.getKey(), each.getValue()));
  }

  private void put(String namespace, List<Period> own) {
    periods = periods.with(namespace, own.isEmpty() ? null : SharedList.copyOf(own));
  }

  private void recount(Expiry expiry) {
    expiredUntilMs = expiry.untilMs();
    retained = expiry.retained();
    totals = ByName.<Long>empty().with(retained, List.of());
    forEach(
        (namespace, own) ->
            totals =
                ByName.counted(totals, namespace, own.stream().mapToLong(Period::bytes).sum()));
  }

  public boolean wasUsed() {
    return !totals.isEmpty() || expiredUntilMs > 0;
  }

  public void write(ByteWriter out) {
    expiry().write(out);
    forEach(
        (namespace, own) -> {
          out.string(namespace).varint(own.size());
          own.forEach(
              each -> out.varint(each.firstMs()).varint(each.lastMs()).varint(each.bytes()));
        });
  }

  public void read(ByteReader in) {
    Expiry last = Expiry.read(in);
    while (in.remaining() > 0) {
      String namespace = in.string();
      List<Period> own = new ArrayList<>();
      for (int count = in.count(in.remaining()); count > 0; count--) {
        own.add(new Period(in.varint(), in.varint(), in.varint()));
      }
      put(namespace, own);
    }
    recount(last);
  }
}
