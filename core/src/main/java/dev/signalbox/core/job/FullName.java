package dev.signalbox.core.job;

import java.util.function.Predicate;

/**
 * The cluster-wide name of a job or queue, such as {@code team-a/nightly}. The namespace {@code
 * default} is always omitted, so each job or queue has exactly one full name.
 */
public final class FullName {
  /** The namespace of unqualified names. */
  public static final String DEFAULT = "default";

  /** A JSON Schema pattern for full names. It is slightly more lenient than {@link #is}. */
  public static final String PATTERN =
      Bounds.NAME_PATTERN.replace("^", "^(").replace("$", "/)?")
          + Bounds.NAME_PATTERN.replace("^", "");

  private static final String DEFAULT_PREFIX = DEFAULT + "/";

  private FullName() {}

  public static boolean is(String text) {
    int slash = text.indexOf('/');
    return Bounds.isName(text.substring(slash + 1))
        && (slash < 0
            || (Bounds.isName(text.substring(0, slash)) && !text.startsWith(DEFAULT_PREFIX)));
  }

  public static String require(String what, String value) {
    if (!is(value)) {
      throw new IllegalArgumentException(what + " is not a full name");
    }
    return value;
  }

  /** Qualifies a name with the namespace, unless it has its own. An invalid name stays invalid. */
  public static String in(String namespace, String written) {
    if (written.startsWith(DEFAULT_PREFIX)) {
      String name = written.substring(DEFAULT_PREFIX.length());
      return name.indexOf('/') < 0 ? name : written;
    }
    boolean whole = written.isEmpty() || written.indexOf('/') >= 0 || namespace.equals(DEFAULT);
    return whole ? written : namespace + "/" + written;
  }

  /** Like {@link #in}, except that all namespaces share the queue {@code default}. */
  public static String ofQueue(String namespace, String written) {
    return written.equals(JobSpec.QUEUE_DEFAULT) ? written : in(namespace, written);
  }

  /** Formats a full name so that {@link #in} resolves it correctly from the given namespace. */
  public static String within(String namespace, String fullName) {
    boolean plain = fullName.indexOf('/') < 0 && !namespace.equals(DEFAULT);
    return plain ? DEFAULT_PREFIX + fullName : fullName;
  }

  public static String namespace(String fullName) {
    int slash = fullName.indexOf('/');
    return slash < 0 ? DEFAULT : fullName.substring(0, slash);
  }

  /** A full name without its namespace. */
  public static String name(String fullName) {
    return fullName.substring(fullName.indexOf('/') + 1);
  }

  /** The filter is a full name, a namespace with a trailing slash, or empty for all. */
  public static boolean matches(String filter, String fullName) {
    return filter.isEmpty()
        || (filter.endsWith("/")
            ? filter.equals(namespace(fullName) + "/")
            : filter.equals(fullName));
  }

  public static Predicate<String> sameNamespace(String name) {
    return other -> namespace(other).equals(namespace(name));
  }
}
