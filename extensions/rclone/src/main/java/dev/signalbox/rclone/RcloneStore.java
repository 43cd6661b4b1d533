package dev.signalbox.rclone;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.access.Connection;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rclone.RcloneProcess.Failure;
import dev.signalbox.spi.connection.ConnectionOption;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.connection.PartialWrite;
import dev.signalbox.spi.net.HttpProxy;
import dev.signalbox.spi.net.Urls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Runs rclone once for each operation. Its settings are only in its environment. */
final class RcloneStore implements FileStore {
  static final ObjectMapper JSON = new ObjectMapper();
  private static final String REMOTE = "store:";
  private static final int EXIT_NO_DIRECTORY = 3;
  private static final int EXIT_NO_FILE = 4;
  private static final int EXIT_NOTHING_COPIED = 9;

  private static final List<String> FLAGS =
      List.of("--retries=1", "--contimeout=30s", "--timeout=2m", "--use-server-modtime");

  private final Connection connection;
  private final Backend backend;
  private final URI url;
  private final String root;
  private final Map<String, String> environment = new TreeMap<>();
  private final Path scratch;
  private final PartialWrite cleanUp;

  RcloneStore(Connection connection, Backend backend) throws IOException {
    this.connection = connection;
    this.backend = backend;
    url = URI.create(connection.get(Connection.URL));
    root = RemoteSettings.root(url, backend);
    Map<String, String> settings = RemoteSettings.of(connection, backend);
    // SMB stays within a company's network, and rclone has no proxy for it.
    HttpProxy proxy = HttpProxy.of(connection);
    environment.putAll(proxy.variables());
    if (backend == Backend.FTP && proxy.addressFor(url.getHost()).isPresent()) {
      settings.put("http-proxy", proxy.variables().getOrDefault("http_proxy", ""));
    }
    if (backend.isFileServer()) {
      try (var out =
          new RcloneProcess(
              List.of("obscure", "-"),
              Map.of("HOME", "/dev/null"),
              connection.get("password") + "\n")) {
        settings.put("pass", new String(out.readAllBytes(), UTF_8).strip());
      }
    }
    settings.forEach(
        (name, value) ->
            environment.put(
                "RCLONE_CONFIG_STORE_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
    environment.put("HOME", "/dev/null");
    scratch = Files.createTempDirectory("signalbox-rclone-");
    cleanUp = new PartialWrite(this::removeScratch);
    if (connection.has("ca")) {
      Path ca = Files.writeString(scratch.resolve("ca"), connection.get("ca"));
      environment.put("RCLONE_CA_CERT", ca.toString());
    }
  }

  private InputStream start(String command, List<String> flags, String... operands)
      throws IOException {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(FLAGS);
    // Azure's library repeats requests itself, and the two counts would multiply.
    all.add("--low-level-retries=" + (backend == Backend.AZURE ? 1 : 3));
    all.addAll(flags);
    all.add("--");
    all.addAll(List.of(operands));
    return new RcloneProcess(all, environment, "");
  }

  /** Unlike rclone's commands, these calls never take a file for a directory, or the reverse. */
  private JsonNode call(String operation, String path, String options) throws IOException {
    boolean hashed = backend == Backend.AZURE || backend == Backend.GCS;
    try (InputStream out =
        start(
            "rc",
            List.of("--loopback"),
            "operations/" + operation,
            "fs=" + REMOTE + root,
            "remote=" + checked(path),
            "opt={"
                + options
                + (hashed ? "\"hashTypes\":[\"md5\"]," : "")
                + "\"noMimeType\":true}")) {
      return JSON.readTree(out.readAllBytes());
    }
  }

  /** A line break would end an FTP command, and Windows takes a backslash for a slash. */
  private String checked(String path) throws IOException {
    // FTP's LIST takes options.
    if ((root + path).matches("(?s).*[\\p{Cntrl}\\\\].*")
        || (backend == Backend.FTP && (root + path).matches("-.*/.*"))) {
      throw new IOException(
          "rclone cannot use the path "
              + Quoting.quote(path)
              + "; remove its control characters, backslashes or leading hyphen");
    }
    return path;
  }

  private static Item item(String path, JsonNode entry) {
    if (entry.path("IsDir").asBoolean()) {
      return Item.directory(path);
    }
    String time = entry.path("ModTime").asText();
    Instant modified = time.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(time).toInstant();
    return new Item(
        path,
        entry.path("Size").asLong(),
        modified + " " + entry.path("Hashes").path("md5").asText(),
        modified.toEpochMilli());
  }

  @Override
  public Optional<Item> stat(String path) throws IOException {
    return Optional.of(call("stat", path, "\"filesOnly\":true,").path("item"))
        .filter(JsonNode::isObject)
        .map(entry -> item(path, entry));
  }

  @Override
  public void list(String directory, String prefix, Predicate<Item> sink) throws IOException {
    for (JsonNode entry : entries(directory, "")) {
      if (!sink.test(item(directory + entry.path("Name").asText(), entry))) {
        return;
      }
    }
  }

  private JsonNode entries(String directory, String options) throws IOException {
    try {
      return call("list", checked(directory).replaceFirst("/$", ""), options).path("list");
    } catch (Failure e) {
      // Some FTP servers answer MLSD for a missing directory with 501, and rclone knows only 550.
      boolean missing =
          e.exitCode == EXIT_NO_DIRECTORY
              || (backend == Backend.FTP
                  && String.valueOf(e.getMessage()).contains("ListJSON: 501 "));
      if (directory.isEmpty() || !missing) {
        throw e;
      }
      // A mistyped share or container must not look like a day without files.
      var _ = entries("", "\"dirsOnly\":true,\"noModTime\":true,");
      return JSON.createArrayNode();
    }
  }

  @Override
  public InputStream read(Item file) throws IOException {
    // A second try would continue at its offset, possibly in another version of the file.
    return start(
        "cat",
        List.of("--no-traverse", "--error-on-no-transfer", "--low-level-retries=1"),
        REMOTE + root + checked(file.path()));
  }

  @Override
  public void write(String path, InputStream content, long size, boolean replace)
      throws IOException {
    String target = REMOTE + root + checked(path);
    List<String> flags = new ArrayList<>(List.of("--error-on-no-transfer"));
    flags.add(replace ? "--ignore-times" : "--ignore-existing");
    if (ConnectionOption.uploadsDirectly(connection)) {
      flags.add("--inplace");
    }
    if (replace && backend.isFileServer()) {
      flags.add("--no-check-dest");
    }
    if (backend == Backend.SHAREPOINT) {
      // SharePoint changes Office files, which rclone would then delete as damaged.
      flags.addAll(List.of("--ignore-size", "--ignore-checksum"));
    }
    // If this process were killed, rclone would take the end of a pipe for the end of the file.
    Path copy = scratch.resolve("upload");
    try {
      try (var out = Files.newOutputStream(copy)) {
        FileStore.copy(content, out);
      }
      try (InputStream out = start("copyto", flags, copy.toString(), target)) {
        var _ = out.readAllBytes();
      }
    } catch (Failure e) {
      if (!replace && e.exitCode == EXIT_NOTHING_COPIED) {
        throw new FileAlreadyExistsException(path);
      }
      boolean renames = backend == Backend.FTP && !ConnectionOption.uploadsDirectly(connection);
      throw renames && !String.valueOf(e.getMessage()).contains("FTP connection")
          ? new IOException(e.getMessage() + ConnectionOption.UPLOAD_ADVICE)
          : e;
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  @Override
  public void delete(String path) throws IOException {
    try {
      var _ = call("deletefile", path, "");
    } catch (Failure e) {
      if (e.exitCode != EXIT_NO_FILE) {
        throw e;
      }
    }
  }

  @Override
  public String address(String path) {
    String service =
        backend.isFileServer()
            ? connection.get("user") + "@" + url.getHost() + ":" + Urls.port(url)
            : url.getAuthority();
    return backend.schemes().getFirst() + "://" + service + "/" + root + path;
  }

  @Override
  public OptionalLong settleMs() {
    return backend.isFileServer()
        ? OptionalLong.of(ConnectionOption.settleMs(connection))
        : OptionalLong.empty();
  }

  private void removeScratch() throws IOException {
    for (String name : List.of("upload", "ca", "")) {
      Files.deleteIfExists(scratch.resolve(name));
    }
  }

  @Override
  public void close() throws IOException {
    cleanUp.close();
  }
}
