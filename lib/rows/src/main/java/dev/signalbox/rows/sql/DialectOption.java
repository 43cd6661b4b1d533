package dev.signalbox.rows.sql;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The option of a data source's URL that selects its SQL dialect. It has a prefix, because some
 * drivers have an option "dialect" of their own.
 */
public final class DialectOption {
  private static final Pattern OPTION =
      Pattern.compile("([?&;])signalbox\\.dialect=([^?&;#]*)([&;])?");

  private DialectOption() {}

  public static Optional<String> of(String url) {
    Matcher option = OPTION.matcher(url);
    return option.find() ? Optional.of(option.group(2)) : Optional.empty();
  }

  /** Returns the URL without the option, which is the form to pass to a driver. */
  public static String remove(String url) {
    return OPTION.matcher(url).replaceAll(option -> option.group(3) == null ? "" : "$1");
  }

  /** Leaves the URL unchanged if the dialect is empty. */
  public static String set(String url, String dialect) {
    String plain = remove(url);
    return dialect.isEmpty()
        ? url
        : plain + (plain.contains("?") ? '&' : '?') + "signalbox.dialect=" + dialect;
  }
}
