package dev.signalbox.server.service.job;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps only the {@code limit} smallest items, so that memory stays bounded. */
final class SmallestItems<T> {
  private final Comparator<T> order;
  private final int limit;
  private final PriorityQueue<T> largestFirst;
  private int added;

  SmallestItems(Comparator<T> order, int limit) {
    this.order = order;
    this.limit = limit;
    largestFirst = new PriorityQueue<>(order.reversed());
  }

  void add(T item) {
    if (added++ < limit) {
      largestFirst.add(item);
    } else if (order.compare(item, largestFirst.element()) < 0) {
      largestFirst.remove();
      largestFirst.add(item);
    }
  }

  int added() {
    return added;
  }

  List<T> sorted() {
    return largestFirst.stream().sorted(order).toList();
  }
}
