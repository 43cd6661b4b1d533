package dev.signalbox.server.service.job;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Streams;
import dev.signalbox.core.job.FullName;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.service.common.ListQueries;
import dev.signalbox.server.service.common.Roles;
import java.util.Collection;
import java.util.Iterator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks items in the order of their full names, and skips the namespaces that are not listed. */
final class ListedNames {
  private ListedNames() {}

  /** {@code itemsAfter} gives the items that follow a name. An empty namespace selects all. */
  static <T> Stream<T> after(
      String token,
      Function<String, Collection<T>> itemsAfter,
      Function<T, String> nameOf,
      Caller caller,
      String namespace) {
    Predicate<String> listed = Roles.listed(caller, ListQueries.namespace(namespace));
    // Names in the default namespace have no prefix.
    String prefix = namespace.equals(FullName.DEFAULT) ? "" : ListQueries.namespace(namespace);
    String start = token.compareTo(prefix) > 0 ? token : prefix;
    return Streams.stream(
        new AbstractIterator<T>() {
          private Iterator<T> rest = itemsAfter.apply(start).iterator();

          @Override
          protected @Nullable T computeNext() {
            while (rest.hasNext()) {
              T item = rest.next();
              String name = nameOf.apply(item);
              if (!name.startsWith(prefix)) {
                break;
              } else if (listed.test(name)) {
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
