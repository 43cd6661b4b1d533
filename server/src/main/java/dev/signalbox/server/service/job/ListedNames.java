package dev.signalbox.server.service.job;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Streams;
import dev.signalbox.core.job.FullName;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks items in the order of their full names, and skips the namespaces that are not listed. */
final class ListedNames {
  private ListedNames() {}

  /** {@code itemsAfter} gives the items that follow a name. {@code listed} selects namespaces. */
  static <T> Stream<T> after(
      String start,
      Function<String, Collection<T>> itemsAfter,
      Function<T, String> nameOf,
      Predicate<String> listed) {
    return Streams.stream(
        new AbstractIterator<T>() {
          private Iterator<T> rest = itemsAfter.apply(start).iterator();

          @Override
          protected @Nullable T computeNext() {
            while (rest.hasNext()) {
              T item = rest.next();
              String name = nameOf.apply(item);
              if (listed.test(name)) {
                return item;
              } else if (name.contains("/")) {
                rest =
                    itemsAfter
                        .apply(FullName.namespace(name) + "/" + Character.MAX_VALUE)
                        .iterator();
              }
            }
            return endOfData();
          }
        });
  }
}
