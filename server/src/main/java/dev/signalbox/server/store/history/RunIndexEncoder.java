package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.raft.search.RunTraits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** Builds the bytes of a {@link RunIndex}, whose constructor reads them in the same order. */
final class RunIndexEncoder {
  private final List<RunRow> rows;
  private final List<RunTraits> traits;
  private final List<String> names;
  private final long[] traitsOfRow;
  private final long[] nameOfRow;
  private final ByteWriter out;

  private RunIndexEncoder(List<RunRow> runs) {
    rows = runs.stream().sorted(Comparator.comparingLong(RunRow::id)).toList();
    traits = rows.stream().map(RunRow::traits).distinct().toList();
    names = rows.stream().map(RunRow::name).distinct().sorted().toList();
    traitsOfRow = positions(traits, RunRow::traits);
    nameOfRow = positions(names, RunRow::name);
    out = new ByteWriter(256 + rows.size() * 24);
  }

  static byte[] encode(List<RunRow> runs) {
    return new RunIndexEncoder(runs).encode();
  }

  private byte[] encode() {
    writeTraits();
    writeNames();
    column(RunRow::id);
    column(RunRow::createdMs);
    column(RunRow::endedMs);
    column(row -> row.startedMs() == 0 ? -1 : Math.max(0, row.endedMs() - row.startedMs()));
    column(traitsOfRow);
    column(nameOfRow);
    int[] byEnd =
        IntStream.range(0, rows.size())
            .boxed()
            .sorted(Comparator.comparingLong(row -> rows.get(row).endedMs()))
            .mapToInt(Integer::intValue)
            .toArray();
    int[] byTraits = sortedBy(traitsOfRow, byEnd);
    writeGroups(byTraits, new long[rows.size()]);
    writeGroups(sortedBy(nameOfRow, byTraits), nameOfRow);
    return out.toByteArray();
  }

  private void writeTraits() {
    ByteWriter list = new ByteWriter(traits.size() * 32 + 8).varint(traits.size());
    for (RunTraits each : traits) {
      list.string(each.namespace()).string(each.queue());
      list.u8(each.state().ordinal()).u8(each.cause().ordinal());
      list.varint(each.backfill()).string(each.startedBy());
    }
    block(list.toByteArray());
  }

  /** Names are ASCII, so an offset counts both bytes and characters. */
  private void writeNames() {
    StringBuilder text = new StringBuilder();
    long[] starts = new long[names.size() + 1];
    for (int i = 0; i < names.size(); i++) {
      starts[i + 1] = text.append(names.get(i)).append('\n').length();
    }
    block(text.toString().getBytes(StandardCharsets.ISO_8859_1));
    column(starts);
  }

  /** Writes the groups. A group is a range of {@code order} with equal keys and traits. */
  private void writeGroups(int[] order, long[] keyOfRow) {
    int[] starts =
        IntStream.range(0, order.length)
            .filter(
                at ->
                    at == 0
                        || keyOfRow[order[at]] != keyOfRow[order[at - 1]]
                        || traitsOfRow[order[at]] != traitsOfRow[order[at - 1]])
            .toArray();
    column(Arrays.stream(order).asLongStream().toArray());
    column(
        IntStream.concat(Arrays.stream(starts), IntStream.of(order.length))
            .asLongStream()
            .toArray());
    column(Arrays.stream(starts).mapToLong(at -> traitsOfRow[order[at]]).toArray());
    column(
        IntStream.rangeClosed(0, starts.length)
            .filter(
                group ->
                    group == 0
                        || group == starts.length
                        || keyOfRow[order[starts[group]]] != keyOfRow[order[starts[group - 1]]])
            .asLongStream()
            .toArray());
  }

  /** A stable sort of row numbers. */
  private static int[] sortedBy(long[] keyOfRow, int[] order) {
    long[] keyed = new long[order.length];
    Arrays.setAll(keyed, at -> keyOfRow[order[at]] << 32 | at);
    Arrays.sort(keyed);
    return Arrays.stream(keyed).mapToInt(each -> order[(int) each]).toArray();
  }

  private <T> long[] positions(List<T> dictionary, Function<RunRow, T> property) {
    Map<T, Integer> positions = new HashMap<>();
    dictionary.forEach(value -> positions.put(value, positions.size()));
    return rows.stream()
        .mapToLong(row -> Objects.requireNonNull(positions.get(property.apply(row))))
        .toArray();
  }

  private void column(ToLongFunction<RunRow> property) {
    column(rows.stream().mapToLong(property).toArray());
  }

  private void column(long[] values) {
    byte[] bytes = Column.encode(values);
    out.raw(bytes, 0, bytes.length);
  }

  private void block(byte[] bytes) {
    out.raw(ByteBuffer.allocate(4).putInt(bytes.length).array(), 0, 4).raw(bytes, 0, bytes.length);
  }
}
