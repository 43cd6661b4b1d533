package dev.signalbox.spi.connection;

import dev.signalbox.core.job.PathPattern;
import dev.signalbox.spi.connection.FileStore.Item;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Selects files as a shell does: {@code *} and {@code ?} match within a name, {@code **} matches
 * directories, and none matches a leading dot. A final slash selects all files below it.
 */
final class FilePattern {
  static final String PARTIAL = ".signalbox-partial-";

  /** Matches the name of the file that Microsoft Office keeps beside an open document. */
  static final String OFFICE_LOCK = "~\\$[^/]*\\.(?i:xls|doc|ppt)[xmb]?";

  private static final String ANY_DEPTH = "**";

  private final FileStore store;
  private final boolean all;
  private final List<String> names;
  private final SortedMap<String, Item> found = new TreeMap<>();

  private FilePattern(FileStore store, String pattern) {
    this.store = store;
    all = pattern.isEmpty() || pattern.endsWith("/");
    names =
        List.of(
            (all ? pattern + "**/*" : pattern.replaceFirst("(^|/)\\*\\*$", "$0/*")).split("/", -1));
  }

  static boolean hasWildcard(String text) {
    return text.contains("*") || text.contains("?");
  }

  /** Whether {@link #find} would return a file with this path. */
  static boolean selects(String pattern, String path) {
    if (pattern.isEmpty() || pattern.endsWith("/")) {
      return PathPattern.of(pattern).matches(path);
    }
    // Without a common last name, a PathPattern would also select all files below its matches.
    return PathPattern.of(pattern + "/\0").matches(path + "/\0")
        && (!("/" + path).contains("/.") || ("/" + pattern).contains("/."));
  }

  /** The matching files, sorted by path. */
  static List<Item> find(FileStore store, String pattern) throws IOException {
    FilePattern search = new FilePattern(store, pattern);
    search.visit("", "", 0);
    // The pattern may be the name of one file, as when a trigger passes it on.
    Item exact = search.found.get(pattern);
    return exact == null ? List.copyOf(search.found.values()) : List.of(exact);
  }

  /** {@code real} is the directory's address with a final slash, if a link has led to it. */
  private void visit(String directory, String real, int index) throws IOException {
    String name = names.get(index);
    boolean last = index == names.size() - 1;
    if (!hasWildcard(name)) {
      if (last) {
        store.stat(directory + name).ifPresent(file -> found.put(file.path(), in(real, file)));
      } else {
        visit(directory + name + "/", real.isEmpty() ? "" : real + name + "/", index + 1);
      }
      return;
    }
    List<Item> below = new ArrayList<>();
    store.list(
        directory,
        name.split("[*?]", 2)[0],
        item -> {
          if (item.isDirectory() != last && matches(name, item.name())) {
            if (last) {
              found.put(item.path(), in(real, item));
            } else {
              below.add(in(real, item));
            }
          }
          return found.size() <= FileStore.MATCHES_MAX;
        });
    if (found.size() > FileStore.MATCHES_MAX) {
      throw new IOException(
          "more than "
              + FileStore.MATCHES_MAX
              + " files match; narrow the pattern, or move older files away");
    }
    if (name.equals(ANY_DEPTH)) {
      visit(directory, real, index + 1);
    }
    String here = real.isEmpty() ? store.address(directory) + "/" : real;
    for (Item each : below) {
      String target = each.target().isEmpty() ? "" : each.target().replaceFirst("/?$", "/");
      // A link to a directory above itself would be followed without end.
      if (target.isEmpty() || !name.equals(ANY_DEPTH) || !here.startsWith(target)) {
        visit(each.path(), target, name.equals(ANY_DEPTH) ? index : index + 1);
      }
    }
  }

  private static Item in(String real, Item item) {
    return (real.isEmpty() || !item.target().isEmpty()) ? item : item.linkedTo(real + item.name());
  }

  private boolean matches(String pattern, String name) {
    return !name.startsWith(PARTIAL)
        && (all || pattern.startsWith(".") || !name.startsWith("."))
        && PathPattern.matchesName(pattern, name);
  }
}
