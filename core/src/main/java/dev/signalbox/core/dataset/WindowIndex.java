package dev.signalbox.core.dataset;

import dev.signalbox.core.collect.SortedTree;
import dev.signalbox.core.schedule.DataWindow;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable set whose items can be found by their windows. An item may have no window. */
public final class WindowIndex<T> {
  /**
   * The search margin for windows that are compared by local date. Two such windows can share a
   * date without overlapping in absolute time, but they are never this far apart.
   */
  public static final long DATE_SLACK_MS = 3 * 24 * 3_600_000L;

  private final Function<T, @Nullable DataWindow> windowOf;

  /** Sorted by log2 of the window's length, then by start, so a search scans one range per size. */
  private final SortedTree<T> items;

  private WindowIndex(Function<T, @Nullable DataWindow> windowOf, SortedTree<T> items) {
    this.windowOf = windowOf;
    this.items = items;
  }

  /** {@code ties} orders, and so distinguishes, items with equal windows. */
  public static <T> WindowIndex<T> empty(
      Function<T, @Nullable DataWindow> windowOf, Comparator<T> ties) {
    return new WindowIndex<>(windowOf, SortedTree.empty(order(windowOf, ties)));
  }

  static <T> Comparator<T> order(Function<T, @Nullable DataWindow> windowOf, Comparator<T> ties) {
    Comparator<T> order =
        (one, other) -> {
          DataWindow first = windowOf.apply(one);
          DataWindow second = windowOf.apply(other);
          int bySize = Integer.compare(sizeClass(first), sizeClass(second));
          return bySize != 0 ? bySize : DataWindow.ORDER.compare(first, second);
        };
    return order.thenComparing(ties);
  }

  public SortedTree<T> items() {
    return items;
  }

  public WindowIndex<T> with(T item) {
    return new WindowIndex<>(windowOf, items.with(item));
  }

  WindowIndex<T> without(T item) {
    return new WindowIndex<>(windowOf, items.without(item));
  }

  Stream<T> withoutWindow() {
    return items.stream().takeWhile(item -> windowOf.apply(item) == null);
  }

  public Stream<T> withWindow() {
    return items.from(item -> windowOf.apply(item) == null);
  }

  Stream<T> overlapping(DataWindow window) {
    return near(window.range(1))
        .filter(item -> window.overlaps(Objects.requireNonNull(windowOf.apply(item))));
  }

  /** All items whose windows overlap a window with these times, and a few neighbors. */
  public Stream<T> near(DataWindow.Range times) {
    // With flatMap, a caller's iterator would read a whole range before its first item.
    return Stream.iterate(classAfter(0), size -> size > 0, this::classAfter)
        .map(
            size -> {
              long slackMs = Math.min(DATE_SLACK_MS, 2L << size);
              long firstMs = times.from() - (1L << size) - slackMs;
              return items
                  .from(item -> isBefore(item, size, firstMs))
                  .takeWhile(item -> isBefore(item, size, times.to() + slackMs));
            })
        .reduce(Stream::concat)
        .orElseGet(Stream::empty);
  }

  private boolean isBefore(T item, int size, long startMs) {
    DataWindow window = windowOf.apply(item);
    return window == null
        || sizeClass(window) < size
        || (sizeClass(window) == size && window.tick().fromMs() < startMs);
  }

  /** The next larger {@link #sizeClass} that has an item, or 0. */
  private int classAfter(int size) {
    return items
        .from(item -> sizeClass(windowOf.apply(item)) <= size)
        .findFirst()
        .map(item -> sizeClass(windowOf.apply(item)))
        .orElse(0);
  }

  /** The number of bits in the window's length, or 0 for no window. */
  private static int sizeClass(@Nullable DataWindow window) {
    return window == null ? 0 : Long.SIZE - Long.numberOfLeadingZeros(window.lengthMs());
  }
}
