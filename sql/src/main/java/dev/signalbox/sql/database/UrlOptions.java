package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The options of a data source's URL, while they are translated for a driver. Each client spells
 * them differently, so names are compared without case, hyphens and underscores.
 */
final class UrlOptions {
  private static final Pattern SECURITY =
      Pattern.compile(
          "ssl|tls|cert|^encrypt|secur|auth|verify|trust|cipher|keystore|pubkey|publickey|gss|krb"
              + "|kerberos|requirepeer|binding|^ca(file|path)?$");

  /** Options that select or change data. URLs of other clients often have harmless ones too. */
  private static final Pattern AFFECTS_DATA =
      Pattern.compile(
          "schema|searchpath|database|dbname|role|zone|^tz|collat|sqlmode|readonly|init|commit"
              + "|isolation|variables");

  private final Properties options;

  UrlOptions(Properties options) {
    this.options = options;
  }

  static String normalized(String word) {
    return word.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }

  /** Removes an option in all its spellings, and returns their values. */
  List<String> take(String... names) {
    List<String> values = new ArrayList<>();
    for (String name : names) {
      for (String given : new TreeSet<>(options.stringPropertyNames())) {
        if (normalized(given).equals(normalized(name))) {
          values.add((String) options.remove(given));
        }
      }
    }
    return values;
  }

  /** Renames an option to the name that the driver uses, and returns whether it is set. */
  boolean rename(String driverName, String... otherNames) throws RejectedException {
    List<String> values = take(driverName);
    values.addAll(take(otherNames));
    if (values.stream().distinct().count() > 1) {
      throw rejected("sets " + driverName + " more than once, to different values");
    }
    values.forEach(value -> options.put(driverName, value));
    return !values.isEmpty();
  }

  /** Removes and returns a boolean option. If it is given more than once, true wins. */
  Optional<Boolean> takeFlag(String... names) throws RejectedException {
    Optional<Boolean> flag = Optional.empty();
    for (String name : names) {
      for (String value : take(name)) {
        boolean set =
            switch (normalized(value)) {
              case "", "true", "1", "yes", "on" -> true;
              case "false", "0", "no", "off" -> false;
              default -> throw badValue(name, value, "true or false");
            };
        flag = Optional.of(set || flag.orElse(false));
      }
    }
    return flag;
  }

  /** Rejects an option that the driver would ignore, if it is about security. */
  static void rejectIfSecurity(String name, String supported) throws RejectedException {
    if (SECURITY.matcher(normalized(name)).find()) {
      throw rejected(
          "has the security option \"" + name + "\", which is not supported. Use " + supported);
    }
  }

  static void warnIgnored(String name, StderrLog log) {
    log.line(
        (AFFECTS_DATA.matcher(normalized(name)).find()
                ? WarningCode.SQL_IGNORED_OPTION.prefix()
                : "Note: ")
            + "the option \""
            + name
            + "\" in the data source's URL is ignored");
  }

  static RejectedException badValue(String name, String value, String expected) {
    return rejected("has " + name + "=" + value + ", which is not supported. Use " + expected);
  }

  static RejectedException rejected(String problem) {
    return new RejectedException(
        ErrorCode.SQL_INVALID_INPUT, "the data source's URL " + problem + ".");
  }
}
