package dev.signalbox.server.raft.search;

import dev.signalbox.core.job.FullName;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects runs by their job's full name.
 *
 * @param namespaces the job is in one of them; null for any
 * @param exact empty for any
 * @param search text that the name contains, ignoring case; empty for any
 */
public record NameFilter(@Nullable Set<String> namespaces, String exact, String search) {
  public static final NameFilter ANY = new NameFilter(null, "", "");

  public NameFilter {
    namespaces = namespaces == null ? null : Set.copyOf(namespaces);
    search = search.toLowerCase(Locale.ROOT);
  }

  /** Takes a full name, a namespace with a final slash, or empty text for any name. */
  public static NameFilter parse(String text) {
    return text.endsWith("/")
        ? new NameFilter(Set.of(text.substring(0, text.length() - 1)), "", "")
        : new NameFilter(null, text, "");
  }

  /** Whether the filter checks only the namespace. */
  public boolean ignoresName() {
    return exact.isEmpty() && search.isEmpty();
  }

  public boolean matches(String job) {
    return matchesNamespace(FullName.namespace(job)) && matchesName(job);
  }

  boolean matchesNamespace(String namespace) {
    return namespaces == null || namespaces.contains(namespace);
  }

  /** Whether the job name passes the exact and substring filters. Does not check the namespace. */
  public boolean matchesName(String name) {
    return (exact.isEmpty() || exact.equals(name))
        && (search.isEmpty() || name.toLowerCase(Locale.ROOT).contains(search));
  }
}
