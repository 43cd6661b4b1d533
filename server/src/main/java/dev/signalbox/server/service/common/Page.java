package dev.signalbox.server.service.common;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A page of a list, and the token of the next one; empty after the last page. */
public record Page<T>(List<T> items, String nextToken) {
  /** The page size of a request without one, for lists that released clients expect whole. */
  public static final int WHOLE = Integer.MAX_VALUE;

  /** {@code rest} has the items after the previous page's token, in the order of their keys. */
  public static <T> Page<T> of(Stream<T> rest, int size, Function<T, String> key) {
    List<T> found = rest.limit(size + 1L).toList();
    return found.size() > size
        ? new Page<>(found.subList(0, size), key.apply(found.get(size - 1)))
        : new Page<>(found, "");
  }

  public <M> Page<M> map(Function<T, M> convert) {
    return new Page<>(items.stream().map(convert).toList(), nextToken);
  }
}
