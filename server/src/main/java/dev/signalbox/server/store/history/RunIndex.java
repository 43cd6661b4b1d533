package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.raft.search.NameFilter;
import dev.signalbox.server.raft.search.NewestRuns;
import dev.signalbox.server.raft.search.RunFilter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunSet;
import dev.signalbox.server.raft.search.RunTally;
import dev.signalbox.server.raft.search.RunTraits;
import dev.signalbox.server.raft.search.TimeRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * An immutable columnar index of finished runs, read in place from a buffer. Only the distinct
 * {@code RunTraits} are on the heap, so many distinct names cost no memory.
 *
 * <p>Rows are sorted by id. They are also grouped twice: by traits, and by name and traits. Within
 * a group they are sorted by end time. A count therefore takes a few binary searches per matching
 * group, however many runs the group has.
 */
final class RunIndex implements RunSet {
  private final List<RunTraits> traits;

  /** The sorted names, each followed by a newline. */
  private final ByteBuffer names;

  private final Column nameStarts;
  private final Column ids;
  private final Column created;
  private final Column ended;

  /** -1 for a run that never started. */
  private final Column durations;

  private final Column traitsOfRow;
  private final Column nameOfRow;
  private final Groups byTraits;
  private final Groups byName;

  /**
   * One grouping of the rows.
   *
   * @param rows row numbers, ordered by group
   * @param starts where each group starts in {@code rows}, and where the last one ends
   * @param traits the index of each group's {@code RunTraits}
   * @param firstOfKey the first group of each name, followed by the number of groups
   */
  private record Groups(Column rows, Column starts, Column traits, Column firstOfKey) {
    static Groups read(ByteBuffer in) {
      return new Groups(new Column(in), new Column(in), new Column(in), new Column(in));
    }
  }

  /** Receives a range of rows that match a filter. The creation time is not checked yet. */
  private interface Matches {
    void accept(RunState state, Column rows, int from, int to);
  }

  /** Reads what {@link RunIndexEncoder} wrote, from the buffer's position. */
  RunIndex(ByteBuffer in) {
    traits = readTraits(block(in));
    names = block(in);
    nameStarts = new Column(in);
    ids = new Column(in);
    created = new Column(in);
    ended = new Column(in);
    durations = new Column(in);
    traitsOfRow = new Column(in);
    nameOfRow = new Column(in);
    byTraits = Groups.read(in);
    byName = Groups.read(in);
  }

  static RunIndex of(List<RunRow> rows) {
    return new RunIndex(ByteBuffer.wrap(RunIndexEncoder.encode(rows)));
  }

  private static ByteBuffer block(ByteBuffer in) {
    int length = in.getInt();
    ByteBuffer block = in.slice(in.position(), length);
    in.position(in.position() + length);
    return block;
  }

  private static List<RunTraits> readTraits(ByteBuffer block) {
    byte[] bytes = new byte[block.remaining()];
    block.get(bytes);
    ByteReader in = new ByteReader(bytes);
    List<RunTraits> traits = new ArrayList<>();
    for (int count = in.count(bytes.length); count > 0; count--) {
      traits.add(
          new RunTraits(
              in.word(),
              in.word(),
              in.oneOf(RunState.values()),
              in.oneOf(Cause.values()),
              in.varint(),
              in.word()));
    }
    return traits;
  }

  @Override
  public void count(RunFilter filter, RunTally into) {
    boolean anyCreation =
        filter.created().contains(created.min()) && filter.created().contains(created.max());
    forEachMatch(
        filter,
        (state, rows, from, to) -> {
          for (int at = from; at < to; ) {
            int bucket = into.bucketOf(ended.get(rows.getInt(at)));
            int end = firstEndedFrom(into.endMs(bucket), rows, at, to);
            into.add(
                bucket, state, anyCreation ? end - at : createdIn(filter.created(), rows, at, end));
            at = end;
          }
        });
  }

  private int createdIn(TimeRange range, Column rows, int from, int to) {
    int count = 0;
    for (int at = from; at < to; at++) {
      count += range.contains(created.get(rows.getInt(at))) ? 1 : 0;
    }
    return count;
  }

  @Override
  public void collect(RunFilter filter, NewestRuns into) {
    if (ids.max() <= into.aboveId() || ids.min() >= into.beforeId()) {
      return;
    }
    BitSet matching = new BitSet(0);
    forEachMatch(
        filter,
        (_, rows, from, to) -> {
          for (int at = to - 1; at >= from; at--) {
            matching.set(rows.getInt(at));
          }
        });
    if (matching.isEmpty()) {
      return;
    }
    int row = matching.previousSetBit(firstRowFrom(into.beforeId()) - 1);
    for (; row >= 0 && ids.get(row) > into.aboveId(); row = matching.previousSetBit(row - 1)) {
      if (filter.created().contains(created.get(row))) {
        into.add(row(row));
      }
    }
  }

  boolean contains(long id) {
    return ids.size() > 0 && id <= ids.max() && ids.get(firstRowFrom(id)) == id;
  }

  List<RunRow> rows() {
    return IntStream.range(0, ids.size()).mapToObj(this::row).toList();
  }

  private void forEachMatch(RunFilter filter, Matches matches) {
    if (ids.size() == 0 || !filter.ended().overlaps(ended.min(), ended.max())) {
      return;
    }
    NameFilter wanted = filter.names();
    if (wanted.ignoresName()) {
      visit(byTraits, 0, filter, matches);
    } else if (!wanted.exact().isEmpty()) {
      int count = nameStarts.size() - 1;
      int name = first(0, count, each -> compareName(each, wanted.exact()) >= 0);
      if (name < count && wanted.matchesName(name(name))) {
        visit(byName, name, filter, matches);
      }
    } else if (wanted.search().indexOf('\n') < 0) {
      String all = text(0, names.limit()).toLowerCase(Locale.ROOT);
      int name = 0;
      for (int at = all.indexOf(wanted.search()); at >= 0; ) {
        while (nameStarts.get(name + 1) <= at) {
          name++;
        }
        visit(byName, name, filter, matches);
        at = all.indexOf(wanted.search(), nameStarts.getInt(name + 1));
      }
    }
  }

  private void visit(Groups groups, int key, RunFilter filter, Matches matches) {
    int end = groups.firstOfKey.getInt(key + 1);
    for (int group = groups.firstOfKey.getInt(key); group < end; group++) {
      RunTraits shared = traits.get(groups.traits.getInt(group));
      if (filter.matches(shared)) {
        int to = groups.starts.getInt(group + 1);
        int from =
            firstEndedFrom(filter.ended().fromMs(), groups.rows, groups.starts.getInt(group), to);
        to = firstEndedFrom(filter.ended().beforeMs(), groups.rows, from, to);
        matches.accept(shared.state(), groups.rows, from, to);
      }
    }
  }

  private int firstEndedFrom(long ms, Column rows, int from, int to) {
    if (ms <= ended.min()) {
      return from;
    }
    return ms > ended.max() ? to : first(from, to, at -> ended.get(rows.getInt(at)) >= ms);
  }

  private int firstRowFrom(long id) {
    return id > ids.max() ? ids.size() : first(0, ids.size(), row -> ids.get(row) >= id);
  }

  /** A binary search for the first position that passes the test; {@code to} if none does. */
  private static int first(int from, int to, IntPredicate test) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private RunRow row(int row) {
    long endedMs = ended.get(row);
    long durationMs = durations.get(row);
    return new RunRow(
        ids.get(row),
        name(nameOfRow.getInt(row)),
        traits.get(traitsOfRow.getInt(row)),
        created.get(row),
        durationMs < 0 ? 0 : endedMs - durationMs,
        endedMs,
        false);
  }

  private int compareName(int name, String other) {
    int start = nameStarts.getInt(name);
    int length = nameStarts.getInt(name + 1) - 1 - start;
    for (int i = 0; i < Math.min(length, other.length()); i++) {
      int difference = names.get(start + i) - other.charAt(i);
      if (difference != 0) {
        return difference;
      }
    }
    return length - other.length();
  }

  private String name(int name) {
    return text(nameStarts.getInt(name), nameStarts.getInt(name + 1) - 1);
  }

  private String text(int from, int to) {
    byte[] bytes = new byte[to - from];
    names.get(from, bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
