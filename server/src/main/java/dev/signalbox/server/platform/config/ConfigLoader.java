package dev.signalbox.server.platform.config;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.config.Settings.Given;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads a server's configuration from its command line and configuration file. Every key is also an
 * option that overrides the file: {@code --output.max 1MiB} or {@code --output.max=1MiB}. List
 * items are separated by commas.
 */
public final class ConfigLoader {
  /** The file of a data directory that says where its server listened last. */
  public static final String LAST_ADDRESSES = "server.address.last";

  /** The file in a data directory that holds the member's id, once it has one. */
  public static final String MEMBER = "member";

  /** The member id of the server that founded its cluster. */
  public static final String FOUNDER = "n1";

  private static final long FILE_BYTES_MAX = 1024 * 1024;
  private static final String ANY_PORT = "127.0.0.1:0";
  private static final int EPHEMERAL_PORT_MIN = 32_768;
  private static final int EPHEMERAL_PORT_MAX = 60_999;
  private static final String DEFAULT_DATA_DIR = "SIGNALBOX_DEFAULT_DATA_DIR";
  private static final String WORKER_DATA_DIR = "~/.signalbox-worker";
  static final List<String> WORKER_OPTIONS = List.of("slots", "labels", "env-pass");
  private static final String NEXT_GRPC = "127.0.0.1:7070+";
  private static final String NEXT_HTTP = "127.0.0.1:7080+";

  private final List<ConfigProblem> problems = new ArrayList<>();
  private final List<Given> options = new ArrayList<>();
  private String file = "";
  private boolean local;
  private final boolean worker;

  private ConfigLoader(boolean worker) {
    this.worker = worker;
  }

  /**
   * Reads the arguments of the server. Notices about deprecated keys go to standard error.
   *
   * @param arguments {@code [--config FILE] [--local] [--KEY VALUE]…}
   */
  public static ConfigResult load(List<String> arguments) {
    return load(arguments, System.err::println);
  }

  public static ConfigResult load(List<String> arguments, Consumer<String> notices) {
    return new ConfigLoader(false).read(arguments, notices);
  }

  /** Reads the arguments of a standalone worker. The prefix {@code worker.} may be omitted. */
  public static ConfigResult loadWorker(List<String> arguments) {
    return loadWorker(arguments, System.err::println);
  }

  public static ConfigResult loadWorker(List<String> arguments, Consumer<String> notices) {
    return new ConfigLoader(true).read(arguments, notices);
  }

  /** Every key with its default, as text. */
  static SortedMap<String, String> defaults() {
    Settings settings = new Settings(List.of());
    ServerConfig.from(settings);
    return settings.defaults();
  }

  private ConfigResult read(List<String> arguments, Consumer<String> notices) {
    options(arguments);
    List<Given> given = new ArrayList<>();
    if (local) {
      // Several local servers can share a machine, so each uses free ports.
      given.add(new Given("listen", List.of(ANY_PORT), false, "--local"));
    }
    if (worker) {
      given.add(new Given("data-dir", List.of(WORKER_DATA_DIR), false, "worker"));
    }
    // The container image sets this variable, so that data goes to its volume by default.
    String defaultDataDir = System.getenv().getOrDefault(DEFAULT_DATA_DIR, "");
    if (!defaultDataDir.isEmpty()) {
      given.add(new Given("data-dir", List.of(defaultDataDir), false, DEFAULT_DATA_DIR));
    }
    if (!file.isEmpty()) {
      given.addAll(file());
    }
    given.addAll(options);
    if (local) {
      given.addFirst(new Given("http", List.of(localHttp(dataDir(given))), false, "--local"));
    }
    if (!worker && joins(given)) {
      // Sets a joining server's default addresses. After a restart it reuses its last ones, which
      // the other servers know. At first it takes the next free ports, because it probably shares
      // the machine with other servers.
      List<String> last = Disk.lines(dataDir(given).resolve(LAST_ADDRESSES));
      boolean known = last.size() == 2;
      String grpc = known ? last.getFirst() : NEXT_GRPC;
      String http = known ? last.getLast() : NEXT_HTTP;
      given.addFirst(new Given("listen", List.of(grpc), false, "--join"));
      given.addFirst(new Given("http", List.of(http), false, "--join"));
    }
    Settings settings = new Settings(given);
    ServerConfig config = ServerConfig.from(settings);
    settings.notices().forEach(notices);
    problems.addAll(settings.problems());
    return problems.isEmpty()
        ? new ConfigResult.Loaded(config, local)
        : new ConfigResult.Rejected(problems, config.logFormat());
  }

  /** Whether the server joins an existing cluster, or has joined one before. */
  private static boolean joins(List<Given> given) {
    return given.stream().anyMatch(each -> each.key().equals("join") && !each.values().isEmpty())
        || Disk.lines(dataDir(given).resolve(MEMBER)).stream().anyMatch(id -> !id.equals(FOUNDER));
  }

  private static Path dataDir(List<Given> given) {
    String directory =
        given.stream()
            .filter(each -> each.key().equals("data-dir") && !each.values().isEmpty())
            .map(each -> each.values().getLast())
            .reduce(defaults().getOrDefault("data-dir", ""), (first, next) -> next);
    try {
      return ServerConfig.path(directory);
    } catch (IllegalArgumentException e) {
      // Validation rejects the invalid path later.
      return Path.of("");
    }
  }

  private void options(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.equals("--local")) {
        local = true;
        continue;
      }
      if (!argument.startsWith("--") || argument.length() == 2) {
        problems.add(
            new ConfigProblem(
                argument,
                ErrorCode.CONFIG_INVALID_ARGUMENTS.message("expected an option, --KEY VALUE")));
        continue;
      }
      int equals = argument.indexOf('=');
      if (equals < 0 && i + 1 == arguments.size()) {
        problems.add(
            new ConfigProblem(
                argument, ErrorCode.CONFIG_INVALID_ARGUMENTS.message("the option needs a value")));
        continue;
      }
      String key = equals < 0 ? argument.substring(2) : argument.substring(2, equals);
      String value = equals < 0 ? arguments.get(++i) : argument.substring(equals + 1);
      option(key, value);
    }
  }

  private void option(String name, String value) {
    boolean ofWorker = WORKER_OPTIONS.contains(name) || name.startsWith("resources.");
    String key = worker && ofWorker ? "worker." + name : name;
    if (key.equals("config")) {
      file = value;
      return;
    }
    boolean list = defaults().getOrDefault(key, "").equals("[]");
    List<String> values =
        list ? Stream.of(value.split(",", -1)).filter(s -> !s.isEmpty()).toList() : List.of(value);
    options.add(new Given(key, values, list, "--" + key));
  }

  private List<Given> file() {
    try {
      Path path = Path.of(file);
      if (Files.size(path) > FILE_BYTES_MAX) {
        problems.add(
            new ConfigProblem(
                file, ErrorCode.CONFIG_INVALID_FILE.message("the file is larger than 1 MiB")));
        return List.of();
      }
      return YamlKeys.read(file, Files.readString(path), problems);
    } catch (NoSuchFileException | InvalidPathException e) {
      problems.add(
          new ConfigProblem(
              file, ErrorCode.CONFIG_INVALID_FILE.message("the file does not exist")));
    } catch (CharacterCodingException e) {
      problems.add(
          new ConfigProblem(
              file, ErrorCode.CONFIG_INVALID_FILE.message("the file is not UTF-8 text")));
    } catch (IOException e) {
      problems.add(
          new ConfigProblem(
              file,
              ErrorCode.CONFIG_INVALID_FILE.message("the file cannot be read: " + e.getMessage())));
    }
    return List.of();
  }

  /** Prefers the previous port, so that links to a local server's web UI survive a restart. */
  private static String localHttp(Path dataDir) {
    List<String> last = Disk.lines(dataDir.resolve(LAST_ADDRESSES));
    if (last.size() != 2 || !last.getLast().matches("127\\.0\\.0\\.1:[0-9]{5}")) {
      return ANY_PORT;
    }
    int port = Integer.parseInt(last.getLast().substring(last.getLast().indexOf(':') + 1));
    // Reuses only ephemeral ports. Others were configured for a server that may need them again.
    return port >= EPHEMERAL_PORT_MIN && port <= EPHEMERAL_PORT_MAX
        ? last.getLast() + "+"
        : ANY_PORT;
  }
}
