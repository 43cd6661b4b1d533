package dev.signalbox.core.job;

import java.util.function.Predicate;

/**
 * The name by which all of the cluster knows a job or a queue: {@code team-a/nightly}, and {@code
 * nightly} alone if it belongs to the namespace {@code default}. So each has one name only, and
 * what has no namespace is in that one.
 */
public final class FullName {
  /** The namespace of what names no other. */
  public static final String DEFAULT = "default";

  /** What {@link #is} takes, as a regular expression of JSON Schema, which lets some more pass. */
  public static final String PATTERN =
      Bounds.NAME_PATTERN.replace("^", "^(").replace("$", "/)?")
          + Bounds.NAME_PATTERN.replace("^", "");

  private static final String DEFAULT_PREFIX = DEFAULT + "/";

  private FullName() {}

  /** Whether the text is such a name. */
  public static boolean is(String text) {
    int slash = text.indexOf('/');
    return Bounds.isName(text.substring(slash + 1))
        && (slash < 0
            || (Bounds.isName(text.substring(0, slash)) && !text.startsWith(DEFAULT_PREFIX)));
  }

  /** The value, which must be such a name. */
  public static String require(String what, String value) {
    if (!is(value)) {
      throw new IllegalArgumentException(what + " is not a full name");
    }
    return value;
  }

  /**
   * The full name of what is called so in a namespace: with a slash, it names its own.
   *
   * @param written what somebody wrote; what is no name does not become one
   */
  public static String in(String namespace, String written) {
    if (written.startsWith(DEFAULT_PREFIX)) {
      String name = written.substring(DEFAULT_PREFIX.length());
      return name.indexOf('/') < 0 ? name : written;
    }
    boolean whole = written.isEmpty() || written.indexOf('/') >= 0 || namespace.equals(DEFAULT);
    return whole ? written : namespace + "/" + written;
  }

  /** The same for a queue: the one called {@code default} is everybody's. */
  public static String ofQueue(String namespace, String written) {
    return written.equals(JobSpec.QUEUE_DEFAULT) ? written : in(namespace, written);
  }

  /** How a full name is written where names belong to a namespace; {@link #in} reads it. */
  public static String within(String namespace, String fullName) {
    boolean plain = fullName.indexOf('/') < 0 && !namespace.equals(DEFAULT);
    return plain ? DEFAULT_PREFIX + fullName : fullName;
  }

  /** The namespace that a full name begins with. */
  public static String namespace(String fullName) {
    int slash = fullName.indexOf('/');
    return slash < 0 ? DEFAULT : fullName.substring(0, slash);
  }

  /** A full name without its namespace. */
  public static String name(String fullName) {
    return fullName.substring(fullName.indexOf('/') + 1);
  }

  /**
   * Whether a filter lets a full name through.
   *
   * @param filter a full name; or a namespace and a slash, for all that belongs to it; or nothing,
   *     for all
   */
  public static boolean matches(String filter, String fullName) {
    return filter.isEmpty()
        || (filter.endsWith("/")
            ? filter.equals(namespace(fullName) + "/")
            : filter.equals(fullName));
  }

  /** Tests whether a name is in the namespace of this one. */
  public static Predicate<String> sameNamespace(String name) {
    return other -> namespace(other).equals(namespace(name));
  }
}
