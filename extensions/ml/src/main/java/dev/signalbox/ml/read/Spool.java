package dev.signalbox.ml.read;

import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds a whole result compactly, so that training runs its query only once. Numbers become 32-bit
 * floats outside the heap, with NaN for NULL, or doubles if they are large. Repeated text is stored
 * once.
 */
public final class Spool implements AutoCloseable {
  /** From this magnitude on, different integers can round to the same float. */
  public static final float LARGE = 0x1p24f;

  /** From this magnitude on, different integers can round to the same double. */
  private static final float HUGE = 0x1p53f;

  private static final int DICTIONARY_MAX = 20_000;
  private static final int BLOCK_FLOATS = 1 << 20;

  private record Stored(int rows, List<Supplier<ColumnData>> columns) {}

  private final List<Column> columns;
  private final Set<Integer> exact;
  private final Arena arena = Arena.ofConfined();
  private final List<Stored> batches = new ArrayList<>();
  private final Map<Integer, Map<Value, Value>> dictionaries = new HashMap<>();
  private final Set<Integer> notAllFloats = new HashSet<>();
  private final Set<Integer> large = new HashSet<>();
  private MemorySegment free = MemorySegment.NULL;
  private long rows;
  private long heapBytes;
  private long nativeBytes;

  /** Numbers in the {@code exact} columns, counted from 0, are not rounded. */
  public Spool(List<Column> columns, Set<Integer> exact) {
    this.columns = List.copyOf(columns);
    this.exact = Set.copyOf(exact);
  }

  public List<Column> columns() {
    return columns;
  }

  public long rows() {
    return rows;
  }

  public long heapBytes() {
    return heapBytes;
  }

  public long nativeBytes() {
    return nativeBytes;
  }

  public int batches() {
    return batches.size();
  }

  public int rows(int batch) {
    return batches.get(batch).rows();
  }

  public ColumnData column(int batch, int column) {
    return batches.get(batch).columns().get(column).get();
  }

  public Batch batch(int index) {
    Stored stored = batches.get(index);
    return new Batch(stored.rows(), stored.columns().stream().map(Supplier::get).toList());
  }

  /** Whether a column is known to have only numbers and NULLs. */
  public boolean hasOnlyNumbers(int column) {
    return !notAllFloats.contains(column);
  }

  /** Whether a column is known to have only NULLs and numbers below {@link #LARGE}. */
  public boolean hasOnlySmallNumbers(int column) {
    return hasOnlyNumbers(column) && !large.contains(column);
  }

  public void add(Batch batch) {
    List<Supplier<ColumnData>> stored = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      ColumnData data = batch.columns().get(column);
      float[] floats = exact.contains(column) ? null : floats(data, batch.rows());
      if (floats == null) {
        notAllFloats.add(column);
        ColumnData compact = compact(data, column, batch.rows());
        stored.add(() -> compact);
      } else if (!(data instanceof ColumnData.Floats) && reaches(floats, LARGE)) {
        large.add(column);
        stored.add(unrounded(data, column, floats));
      } else {
        MemorySegment segment = offHeap(MemorySegment.ofArray(floats));
        int length = floats.length;
        stored.add(
            () ->
                new ColumnData.Floats(
                    segment.toArray(ValueLayout.JAVA_FLOAT), new boolean[length]));
      }
    }
    batches.add(new Stored(batch.rows(), stored));
    rows += batch.rows();
  }

  private static boolean reaches(float[] numbers, float limit) {
    for (float number : numbers) {
      if (Math.abs(number) >= limit) {
        return true;
      }
    }
    return false;
  }

  private Supplier<ColumnData> unrounded(ColumnData data, int column, float[] rounded) {
    int length = rounded.length;
    if (!(data instanceof ColumnData.Doubles) && reaches(rounded, HUGE)) {
      ColumnData compact = compact(data, column, length);
      return () -> compact;
    }
    double[] doubles = new double[length];
    for (int row = 0; row < length; row++) {
      doubles[row] =
          switch (data.value(row)) {
            case Value.Int(long value) -> (double) value;
            case Value.Real(double value) -> value;
            case Value.Text(_, String decimal) -> Double.parseDouble(decimal);
            default -> rounded[row];
          };
    }
    MemorySegment segment = offHeap(MemorySegment.ofArray(doubles));
    return () ->
        new ColumnData.Doubles(
            segment.toArray(ValueLayout.JAVA_DOUBLE_UNALIGNED), new boolean[length]);
  }

  private MemorySegment offHeap(MemorySegment numbers) {
    long bytes = numbers.byteSize();
    if (free.byteSize() < bytes) {
      // Large blocks, unlike small ones, return to the operating system when they are freed.
      free = arena.allocate(ValueLayout.JAVA_FLOAT, Math.max(BLOCK_FLOATS, bytes / Float.BYTES));
    }
    MemorySegment segment = free.asSlice(0, bytes).copyFrom(numbers);
    free = free.asSlice(bytes);
    nativeBytes += bytes;
    return segment;
  }

  private ColumnData compact(ColumnData data, int column, int length) {
    if (!(data instanceof ColumnData.Values(Value[] values))) {
      heapBytes += 9L * length;
      return data;
    }
    heapBytes += 4L * length;
    float[][] lists = exact.contains(column) ? null : lists(values);
    if (lists != null) {
      for (float[] list : lists) {
        heapBytes += list == null ? 0 : 16 + 4L * list.length;
      }
      return new ColumnData.FloatLists(lists);
    }
    Map<Value, Value> dictionary = dictionaries.computeIfAbsent(column, _ -> new HashMap<>());
    Value[] shared = new Value[length];
    for (int row = 0; row < length; row++) {
      Value known = dictionary.get(values[row]);
      shared[row] = known == null ? values[row] : known;
      if (known == null) {
        heapBytes += heapBytes(values[row]);
        if (dictionary.size() < DICTIONARY_MAX) {
          dictionary.put(values[row], values[row]);
        }
      }
    }
    return new ColumnData.Values(shared);
  }

  /** Null unless all values are arrays of numbers, or NULL. */
  private static float @Nullable [][] lists(Value[] values) {
    float[][] lists = new float[values.length][];
    for (int row = 0; row < values.length; row++) {
      if (values[row] instanceof Value.Array(List<Value> items)) {
        float[] list = floats(new ColumnData.Values(items.toArray(Value[]::new)), items.size());
        if (list == null) {
          return null;
        }
        lists[row] = list;
      } else if (!(values[row] instanceof Value.Null)) {
        return null;
      }
    }
    return lists;
  }

  /** A column as floats, with NaN for NULL. Null unless all its values have a numeric type. */
  public static float @Nullable [] floats(ColumnData data, int length) {
    float[] floats = new float[length];
    switch (data) {
      case ColumnData.Doubles(double[] values, boolean[] nulls) -> {
        for (int row = 0; row < length; row++) {
          floats[row] = nulls[row] ? Float.NaN : (float) values[row];
        }
      }
      case ColumnData.Floats(float[] values, boolean[] nulls) -> {
        for (int row = 0; row < length; row++) {
          floats[row] = nulls[row] ? Float.NaN : values[row];
        }
      }
      case ColumnData.Longs(long[] values, boolean[] nulls) -> {
        for (int row = 0; row < length; row++) {
          floats[row] = nulls[row] ? Float.NaN : (float) values[row];
        }
      }
      case ColumnData.Values(Value[] values) -> {
        return convert(values, floats) ? floats : null;
      }
      case ColumnData.FloatLists _ -> {
        return null;
      }
    }
    return floats;
  }

  private static boolean convert(Value[] values, float[] floats) {
    for (int row = 0; row < values.length; row++) {
      switch (values[row]) {
        case Value.Null _ -> floats[row] = Float.NaN;
        case Value.Bool(boolean value) -> floats[row] = value ? 1 : 0;
        case Value.Int(long value) -> floats[row] = (float) value;
        case Value.Real(double value) -> floats[row] = (float) value;
        case Value.Text(Value.Kind kind, String text) when kind == Value.Kind.DECIMAL ->
            floats[row] = (float) Double.parseDouble(text);
        default -> {
          return false;
        }
      }
    }
    return true;
  }

  /** An estimate of a value's size in the heap. */
  static long heapBytes(Value value) {
    return switch (value) {
      case Value.Text text -> 56L + text.value().length();
      case Value.Bytes bytes -> 32L + bytes.value().length;
      case Value.Array array ->
          48 + array.values().stream().mapToLong(item -> 4 + heapBytes(item)).sum();
      default -> 16;
    };
  }

  /** Frees the rows. It may be called twice. */
  @Override
  public void close() {
    batches.clear();
    dictionaries.clear();
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
