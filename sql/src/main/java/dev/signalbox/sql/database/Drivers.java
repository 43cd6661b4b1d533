package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceConfigurationError;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The directory of JDBC drivers. Each jar and each subdirectory in it has its own class loader,
 * which sees the JDK but nothing of Signalbox. A loader searches the other jars after its own,
 * because a dependency may be anywhere, unless either subdirectory has a file "isolated".
 *
 * <p>Loaders are not closed: a driver's threads may outlive its connection, and the process is not
 * reused.
 */
final class Drivers {
  private record Group(Path path, List<Path> jars, boolean isolated) {}

  private record Candidate(Group group, String className) {}

  private final List<Group> groups = new ArrayList<>();
  private final List<Candidate> candidates = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private Drivers() {}

  /** Also sets the thread's context class loader to the driver's, as many drivers expect. */
  static Connection connect(Source source, SourceUrl url) throws SQLException, RejectedException {
    Drivers drivers = new Drivers();
    if (!source.drivers().isEmpty() && Files.isDirectory(Path.of(source.drivers()))) {
      drivers.list(Path.of(source.drivers())).forEach(drivers::add);
    }
    String jdbc = source.jdbcUrl(url);
    Connection connection = drivers.tryEach(jdbc, source.login(url));
    if (connection != null) {
      return connection;
    }
    if (!drivers.problems.isEmpty()) {
      throw new RejectedException(
          ErrorCode.DRIVER_INVALID,
          "no working driver for the data source %s. Add the missing jars, or use: signalbox driver add NAME. Cannot load %s"
              .formatted(source, String.join("; nor ", drivers.problems)));
    }
    throw new RejectedException(
        ErrorCode.SQL_DATA_SOURCE_NOT_FOUND,
        "no driver for the data source %s: put the jar of a JDBC driver for \"jdbc:%s:\" into %s (see: signalbox driver list), or name one of duckdb, sqlite, postgresql, mysql, mariadb."
            .formatted(source, Datasource.kind(jdbc), source.drivers()));
  }

  private @Nullable Connection tryEach(String url, Properties login) throws SQLException {
    // Try drivers whose class name contains the URL's scheme first, because loading an unrelated
    // driver takes time and may print warnings.
    String hint = Datasource.kind(url).replace("hive2", "hive");
    candidates.sort(
        Comparator.comparing((Candidate each) -> !each.className().contains(hint))
            .thenComparing(each -> !each.group().isolated()));
    Map<Group, ClassLoader> loaders = new HashMap<>();
    for (Candidate candidate : candidates) {
      try {
        ClassLoader loader = loaders.computeIfAbsent(candidate.group(), this::loader);
        Thread.currentThread().setContextClassLoader(loader);
        Driver driver =
            loader
                .loadClass(candidate.className())
                .asSubclass(Driver.class)
                .getConstructor()
                .newInstance();
        Connection connection = driver.acceptsURL(url) ? driver.connect(url, login) : null;
        if (connection != null) {
          return connection;
        }
      } catch (ReflectiveOperationException
          | ClassCastException
          | LinkageError
          | ServiceConfigurationError e) {
        problems.add(candidate.group().path() + ": " + DropInErrors.message(e));
      }
    }
    return null;
  }

  private ClassLoader loader(Group own) {
    Stream<Group> shared = groups.stream().filter(other -> !own.isolated() && !other.isolated());
    return new URLClassLoader(
        Stream.concat(Stream.of(own), shared)
            .flatMap(group -> group.jars().stream())
            .distinct()
            .map(Drivers::url)
            .toArray(URL[]::new),
        ClassLoader.getPlatformClassLoader());
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void add(Path path) {
    List<Path> files = Files.isDirectory(path) ? list(path) : List.of(path);
    Group group =
        new Group(
            path,
            files.stream().filter(file -> file.toString().endsWith(".jar")).toList(),
            Files.exists(path.resolve("isolated")));
    groups.add(group);
    for (Path jar : group.jars()) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        ZipEntry services = zip.getEntry("META-INF/services/java.sql.Driver");
        if (services != null) {
          new String(zip.getInputStream(services).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .map(line -> line.replaceFirst("#.*", "").strip())
              .filter(name -> !name.isEmpty())
              .forEach(name -> candidates.add(new Candidate(group, name)));
        }
      } catch (IOException e) {
        problems.add(jar + ": " + e.getMessage());
      }
    }
  }

  private List<Path> list(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (IOException e) {
      problems.add(directory + ": " + e);
      return List.of();
    }
  }
}
