package dev.signalbox.sql.database;

import java.security.cert.CertificateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.Driver;

/** Connects to MySQL or MariaDB, accepting the security options of other clients' URLs. */
final class MariaDbLogin {
  /** The modes of the mysql client, from the weakest to the strongest. */
  private enum Tls {
    DISABLED,
    PREFERRED,
    REQUIRED,
    VERIFY_CA,
    VERIFY_IDENTITY
  }

  private static final String SUPPORTED =
      "ssl-mode, ssl-ca, tls-version, server-public-key-path, or keyStore and keyStorePassword"
          + " for a client certificate in a PKCS #12 file";

  /**
   * Restores the server's IGNORE_SPACE setting. The driver enables it, which rejects a table
   * definition such as {@code sum (i int)}.
   */
  private static final String OWN_SQL_MODE =
      "sql_mode=if(find_in_set('IGNORE_SPACE',@@global.sql_mode),@@sql_mode,"
          + "replace(@@sql_mode,'IGNORE_SPACE',''))";

  /**
   * Options of Go's MySQL driver that are dropped when a Go-style URL is translated for JDBC.
   * Unrecognized options become session variables, as they do in Go's driver.
   */
  private static final Set<String> OF_GO =
      Set.of(
          "allowAllFiles",
          "allowCleartextPasswords",
          "allowFallbackToPlaintext",
          "allowNativePasswords",
          "allowOldPasswords",
          "charset",
          "checkConnLiveness",
          "collation",
          "columnsWithAlias",
          "interpolateParams",
          "loc",
          "maxAllowedPacket",
          "multiStatements",
          "parseTime",
          "readTimeout",
          "rejectReadOnly",
          "timeout",
          "writeTimeout");

  /** The credentials, and the driver options that {@link #tls} has already translated. */
  private static final Set<String> TRANSLATED =
      Set.of(
          "user",
          "password",
          "serverSslCert",
          "trustStore",
          "keyStore",
          "enabledSslProtocolSuites",
          "enabledSslCipherSuites",
          "serverRsaPublicKeyFile",
          "allowPublicKeyRetrieval");

  private final SourceUrl url;
  private final String jdbcUrl;
  private final Properties settings;
  private final UrlOptions options;
  private boolean namesCa;

  private MariaDbLogin(SourceUrl url, Properties settings) {
    this.url = url;
    this.jdbcUrl = "jdbc:mariadb:" + url.rest();
    this.settings = settings;
    this.options = new UrlOptions(settings);
  }

  static Connection connect(Source source, SourceUrl url, StderrLog log)
      throws SQLException, RejectedException {
    // The driver would otherwise log errors to the terminal itself.
    System.setProperty("mariadb.logging.disable", "true");
    MariaDbLogin login = new MariaDbLogin(url, source.settings(url));
    Tls tls = login.tls();
    login.translateOthers(log);
    return login.connect(tls);
  }

  /** The strongest mode that any option asks for. */
  private Tls tls() throws RejectedException {
    List<Tls> asked = new ArrayList<>();
    for (String name : List.of("ssl-mode", "tls", "ssl")) {
      for (String value : options.take(name)) {
        asked.add(mode(name, value));
      }
    }
    Optional<Boolean> verify = options.takeFlag("verifyServerCertificate", "ssl-verify-cert");
    boolean trusts = options.takeFlag("trustServerCertificate").orElse(false);
    boolean anyHost = options.takeFlag("disableSslHostnameVerification").orElse(false);
    Tls ofUseSsl =
        trusts || !verify.orElse(true)
            ? Tls.REQUIRED
            : anyHost ? Tls.VERIFY_CA : Tls.VERIFY_IDENTITY;
    options.takeFlag("useSSL").ifPresent(use -> asked.add(use ? ofUseSsl : Tls.DISABLED));
    if (options.takeFlag("requireSSL").orElse(false)) {
      asked.add(Tls.REQUIRED);
    }
    if (verify.orElse(false)) {
      asked.add(Tls.VERIFY_CA);
    }
    if (options.takeFlag("ssl-verify-server-cert", "ssl-verify-identity").orElse(false)) {
      asked.add(Tls.VERIFY_IDENTITY);
    }
    Tls implied = impliedByFiles();
    Tls strongest = asked.stream().max(Tls::compareTo).orElse(implied);
    return strongest == Tls.DISABLED || strongest.compareTo(implied) > 0 ? strongest : implied;
  }

  /** The TLS mode implied by the URL's certificates, keys and protocol versions. */
  private Tls impliedByFiles() throws RejectedException {
    boolean ca = options.rename("serverSslCert", "ssl-ca", "sslrootcert");
    boolean trustStore = options.rename("trustStore", "trustCertificateKeyStoreUrl");
    boolean keyStore = options.rename("keyStore", "clientCertificateKeyStoreUrl");
    boolean versions =
        options.rename(
            "enabledSslProtocolSuites",
            "enabledSslProtocols",
            "enabledTLSProtocols",
            "tls-version",
            "tlsVersions");
    boolean ciphers = options.rename("enabledSslCipherSuites");
    options.rename("allowPublicKeyRetrieval", "get-server-public-key");
    boolean publicKey = options.rename("serverRsaPublicKeyFile", "server-public-key-path");
    namesCa = ca || trustStore;
    if (namesCa) {
      return Tls.VERIFY_CA;
    }
    if (keyStore || versions || ciphers) {
      return Tls.REQUIRED;
    }
    // Default to no TLS if a server public key is given: over TLS, the driver would send the
    // password without checking that key.
    return publicKey ? Tls.DISABLED : Tls.PREFERRED;
  }

  private static Tls mode(String name, String value) throws RejectedException {
    return switch (UrlOptions.normalized(value)) {
      case "disabled", "disable", "false", "0" -> Tls.DISABLED;
      case "preferred", "prefer" -> Tls.PREFERRED;
      case "required", "require", "trust", "skipverify" -> Tls.REQUIRED;
      case "verifyca" -> Tls.VERIFY_CA;
      case "verifyidentity", "verifyfull", "true", "1" -> Tls.VERIFY_IDENTITY;
      default ->
          throw UrlOptions.badValue(
              name,
              value,
              "ssl-mode=DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY, and"
                  + " ssl-ca=FILE");
    };
  }

  private void translateOthers(StderrLog log) throws RejectedException, SQLException {
    List<String> variables = new ArrayList<>(List.of(OWN_SQL_MODE));
    if (url.goForm()) {
      translateGo(variables);
    } else {
      variables.addAll(options.take("sessionVariables"));
      for (String name : new TreeSet<>(unknownToDriver())) {
        UrlOptions.rejectIfSecurity(name, SUPPORTED);
        UrlOptions.warnIgnored(name, log);
      }
    }
    settings.put("sessionVariables", String.join(",", variables));
    setDefault("connectTimeout", "20000");
    // Do not let the database server read files from this machine.
    setDefault("allowLocalInfile", "false");
    setDefault("jdbcCompliantTruncation", "false");
    // As in the databases' clients: ROW_COUNT() counts changed rows, not matched ones, and the text
    // before a custom DELIMITER may hold several statements.
    setDefault("useAffectedRows", "true");
    setDefault("allowMultiQueries", "true");
  }

  private void translateGo(List<String> variables) throws RejectedException {
    if (!options.takeFlag("allowNativePasswords").orElse(true)) {
      throw UrlOptions.badValue("allowNativePasswords", "false", "the account's own plugin");
    }
    boolean foundRows = options.takeFlag("clientFoundRows").orElse(false);
    for (String name : url.settings().keySet()) {
      @Nullable Object value = TRANSLATED.contains(name) ? null : settings.remove(name);
      if (value != null && !OF_GO.contains(name)) {
        UrlOptions.rejectIfSecurity(name, SUPPORTED);
        variables.add(name + "=" + value);
      }
    }
    settings.put("useAffectedRows", Boolean.toString(!foundRows));
    // Go's MySQL driver always requests the server's public key, so do the same for a Go-style URL.
    setDefault("allowPublicKeyRetrieval", "true");
  }

  private Set<String> unknownToDriver() throws SQLException {
    @Nullable Configuration parsed = Configuration.parse(jdbcUrl, (Properties) settings.clone());
    return parsed == null ? Set.of() : parsed.nonMappedOptions().stringPropertyNames();
  }

  private void setDefault(String name, String value) throws RejectedException {
    if (!options.rename(name)) {
      settings.put(name, value);
    }
  }

  private Connection connect(Tls tls) throws SQLException, RejectedException {
    if (tls != Tls.PREFERRED) {
      return connectWith(tls);
    }
    try {
      return connectWith(Tls.REQUIRED);
    } catch (SQLException e) {
      if (!lacksTls(e)) {
        throw e;
      }
      // Fall back to the server's unverified public key, which is as safe as unverified TLS.
      setDefault("allowPublicKeyRetrieval", "true");
      return connectWith(Tls.DISABLED);
    }
  }

  /** Whether the server offers no TLS, or only versions that the JDK rejects. */
  private static boolean lacksTls(SQLException error) {
    return hasCause(
        error,
        cause ->
            cause instanceof SSLException
                || String.valueOf(cause.getMessage()).contains("ssl not enabled in the server"));
  }

  private static boolean hasCause(SQLException error, Predicate<Throwable> test) {
    for (@Nullable Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (test.test(cause)) {
        return true;
      }
    }
    return false;
  }

  private Connection connectWith(Tls tls) throws SQLException {
    // The driver accepts the mysql client's mode names.
    settings.put("sslMode", tls.name());
    @Nullable Connection connection;
    try {
      connection = new Driver().connect(jdbcUrl, settings);
    } catch (SQLException e) {
      if (namesCa && hasCause(e, CertificateException.class::isInstance)) {
        throw new SQLException(
            "the server's certificate is not signed by the URL's CA: " + e.getMessage(), e);
      }
      if (!String.valueOf(e.getMessage()).contains("RSA public key is not available")) {
        throw e;
      }
      throw new SQLException(
          "this account needs TLS or the server's RSA key to log in. Add ssl-mode=REQUIRED,"
              + " server-public-key-path=FILE or allowPublicKeyRetrieval=true to the URL",
          e);
    }
    if (connection == null) {
      throw new SQLException("the URL is not a valid MariaDB or MySQL URL");
    }
    return connection;
  }
}
