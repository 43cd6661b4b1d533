package dev.signalbox.sql.database;

import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.postgresql.PGProperty;

/** Translates the options of libpq's URLs into those of the JDBC driver. */
final class PostgresOptions {
  /** From the weakest to the strongest. */
  private static final List<String> MODES =
      List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  private PostgresOptions() {}

  static void translate(Properties settings, StderrLog log) throws RejectedException {
    UrlOptions options = new UrlOptions(settings);
    options.rename("kerberosServerName", "krbsrvname");
    options.rename("targetServerType", "target_session_attrs");
    settings.computeIfPresent("targetServerType", (name, value) -> serverType((String) value));
    translateTls(options, settings);
    for (String name : new TreeSet<>(settings.stringPropertyNames())) {
      String driverName = driverName(name);
      if (driverName.isEmpty()) {
        UrlOptions.rejectIfSecurity(
            name, "sslmode, sslrootcert, sslcert, sslkey, channel_binding or gssencmode");
        UrlOptions.warnIgnored(name, log);
      } else {
        options.rename(driverName);
      }
    }
  }

  private static void translateTls(UrlOptions options, Properties settings)
      throws RejectedException {
    int mode = -1;
    for (String value : options.take("sslmode")) {
      mode = Math.max(mode, mode("sslmode", value));
    }
    for (String value : options.take("ssl")) {
      // As in the driver, ssl=true means verify-full, unless sslmode is at least "require".
      if (Set.of("", "true", "1").contains(UrlOptions.normalized(value))) {
        mode = mode >= MODES.indexOf("require") ? mode : MODES.indexOf("verify-full");
      } else if (!Set.of("false", "0").contains(UrlOptions.normalized(value))) {
        mode = Math.max(mode, mode("ssl", value));
      }
    }
    if (options.takeFlag("requiressl").orElse(false)) {
      mode = Math.max(mode, MODES.indexOf("require"));
    }
    if (options.rename("sslrootcert")) {
      if (settings.remove("sslrootcert", "system")) {
        settings.putIfAbsent("sslfactory", "org.postgresql.ssl.DefaultJavaSSLFactory");
        mode = MODES.indexOf("verify-full");
      } else if (mode != MODES.indexOf("disable")) {
        // libpq verifies the server whenever it has a root certificate, so raise the mode to
        // verify-ca. In weaker modes, the JDBC driver ignores the certificate.
        mode = Math.max(mode, MODES.indexOf("verify-ca"));
      }
    }
    if (mode >= 0) {
      settings.put("sslmode", MODES.get(mode));
    }
  }

  private static int mode(String name, String value) throws RejectedException {
    int mode =
        MODES.stream().map(UrlOptions::normalized).toList().indexOf(UrlOptions.normalized(value));
    if (mode < 0) {
      throw UrlOptions.badValue(name, value, "one of " + String.join(", ", MODES));
    }
    return mode;
  }

  private static String serverType(String libpq) {
    return switch (libpq) {
      case "read-write" -> "primary";
      case "read-only", "standby" -> "secondary";
      case "prefer-standby" -> "preferSecondary";
      default -> libpq;
    };
  }

  /** Returns the JDBC driver's spelling of an option name; empty if it has no such option. */
  private static String driverName(String name) {
    for (PGProperty property : PGProperty.values()) {
      if (UrlOptions.normalized(property.getName()).equals(UrlOptions.normalized(name))) {
        return property.getName();
      }
    }
    return "";
  }
}
