package dev.signalbox.server.service.secret;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.platform.config.DataSourceConfig;
import dev.signalbox.server.platform.config.PasswordReference;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The data sources of a server. A password is read when a program starts and handed to the child
 * that runs it, in its environment: it is on no disk and in no argument list.
 */
public final class DataSources {
  /** The child's variables, see {@code dev.signalbox.sql.database.Source}. */
  public static final String URL = "SIGNALBOX_SQL_URL";

  public static final String USER = "SIGNALBOX_SQL_USER";
  public static final String PASSWORD = "SIGNALBOX_SQL_PASSWORD";

  private final SortedMap<String, DataSourceConfig> named;
  private final SecretSeal seal;
  private final UnaryOperator<@Nullable String> environment;

  /**
   * @param environment gives a variable's value, null if it is not set
   */
  public DataSources(
      SortedMap<String, DataSourceConfig> named,
      SecretSeal seal,
      UnaryOperator<@Nullable String> environment) {
    this.named = new TreeMap<>(named);
    this.seal = seal;
    this.environment = environment;
  }

  /** What is wrong with a data source that a submission names, in words for its sender. */
  public Optional<String> problem(String given) {
    if (SecretSeal.isSealed(given)) {
      return Optional.of("the URL is encrypted; send the original URL");
    }
    int bytes = Bounds.bytes(given);
    if (bytes > Datasource.BYTES_MAX) {
      return Optional.of("it has " + bytes + " bytes, and the limit is " + Datasource.BYTES_MAX);
    }
    if (Datasource.isUrl(given) || given.equals(Datasource.DEFAULT) || named.containsKey(given)) {
      return Optional.empty();
    }
    return Optional.of(
        "data source "
            + Quoting.quote(given)
            + " does not exist."
            + Nearest.hint(given, names())
            + " Use a name from the server's configuration, or a URL such as duckdb::memory:");
  }

  /** The configured names and the default one, sorted. */
  public Set<String> names() {
    Set<String> names = new TreeSet<>(named.keySet());
    names.add(Datasource.DEFAULT);
    return names;
  }

  /** A URL with a password, sealed; anything else as it is. */
  public String kept(String given) {
    return Datasource.isUrl(given) && Datasource.mayHoldPassword(given)
        ? seal.seal(Datasource.kind(given), given)
        : given;
  }

  /** Which kind of database a data source is, e.g. {@code duckdb}; empty if that is not known. */
  public String kind(String kept) {
    if (SecretSeal.isSealed(kept)) {
      return SecretSeal.label(kept);
    }
    DataSourceConfig config = named.get(kept);
    String url = config == null ? kept : config.url();
    if (url.equals(Datasource.DEFAULT)) {
      return "duckdb";
    }
    return Datasource.isUrl(url) ? Datasource.kind(url) : "";
  }

  /** Whether a data source, as {@link #kept} gave it, is a file other than the default one. */
  public boolean isFile(String kept) {
    return Datasource.isFile(url(kept));
  }

  /** The URL of a data source, as {@link #kept} gave it. It may contain a password. */
  public String url(String kept) {
    DataSourceConfig config = named.get(kept);
    String url = SecretSeal.isSealed(kept) ? seal.open(kept).orElse("") : kept;
    return config == null ? url : config.url();
  }

  /**
   * How a program's child opens a data source.
   *
   * @param kept as {@link #kept} gave it
   * @throws IOException if its password is not to be had; the message is for users
   */
  public Map<String, String> connection(String kept) throws IOException {
    if (SecretSeal.isSealed(kept)) {
      return Map.of(URL, seal.open(kept).orElseThrow(DataSources::anotherKey));
    }
    DataSourceConfig config = named.get(kept);
    if (config == null) {
      if (!Datasource.isUrl(kept) && !kept.equals(Datasource.DEFAULT)) {
        throw new CodedIOException(
            ErrorCode.SQL_DATA_SOURCE_NOT_FOUND, problem(kept).orElse("no such data source"));
      }
      return Map.of(URL, kept);
    }
    Map<String, String> connection = new LinkedHashMap<>();
    connection.put(URL, config.url());
    if (!config.user().isEmpty()) {
      connection.put(USER, config.user());
    }
    if (!config.password().isEmpty()) {
      connection.put(PASSWORD, password(kept, config.password()));
    }
    return connection;
  }

  private String password(String name, String reference) throws IOException {
    try {
      return PasswordReference.read(reference, environment);
    } catch (IOException e) {
      throw noPassword(name, String.valueOf(e.getMessage()));
    }
  }

  private static IOException noPassword(String name, String why) {
    return new CodedIOException(
        ErrorCode.SQL_PASSWORD_UNAVAILABLE,
        "no password for the data source \"" + name + "\": " + why + ".");
  }

  private static IOException anotherKey() {
    return new CodedIOException(
        ErrorCode.SQL_PASSWORD_UNAVAILABLE,
        "the data source was encrypted with another server.key; submit the job again.");
  }
}
