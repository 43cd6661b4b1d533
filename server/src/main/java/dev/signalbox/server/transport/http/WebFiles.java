package dev.signalbox.server.transport.http;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of the web UI as they are served. The build copies their sources to the class path. */
final class WebFiles {
  static final String INDEX = "index.html";

  private static final int VERSION_DIGITS = 12;

  private final SortedMap<String, byte[]> files;
  private final Map<String, byte[]> compressed = new ConcurrentHashMap<>();
  private final String version;

  private WebFiles(SortedMap<String, byte[]> files) {
    this.files = files;
    Hasher hasher = Hashing.sha256().newHasher();
    files.forEach((name, bytes) -> hasher.putUnencodedChars(name).putBytes(bytes));
    this.version = hasher.hash().toString().substring(0, VERSION_DIGITS);
  }

  static WebFiles load() {
    try {
      Path code =
          Path.of(WebFiles.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(code)) {
        return read(code.resolve("web"));
      }
      try (FileSystem jar = FileSystems.newFileSystem(code)) {
        return read(jar.getPath("web"));
      }
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("the files of the web UI cannot be read", e);
    }
  }

  private static WebFiles read(Path root) throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(root.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return new WebFiles(joined(files));
  }

  /** Replaces the UI's own modules with linked scripts, and its stylesheets with one. */
  private static SortedMap<String, byte[]> joined(SortedMap<String, byte[]> sources) {
    Function<String, String> text =
        name ->
            new String(Objects.requireNonNull(sources.get(name), name), StandardCharsets.UTF_8)
                .replace("\r\n", "\n");
    SortedMap<String, byte[]> files = new TreeMap<>(sources);
    files.keySet().removeIf(name -> !name.startsWith("lib/") && name.matches(".*\\.(js|css)"));
    String styles =
        sources.keySet().stream()
            .filter(name -> name.startsWith("styles/") && name.endsWith(".css"))
            .map(text)
            .collect(Collectors.joining());
    ModuleLinker.link("main.js", text)
        .forEach((name, script) -> files.put(name, script.getBytes(StandardCharsets.UTF_8)));
    files.put("styles/main.css", styles.getBytes(StandardCharsets.UTF_8));
    return files;
  }

  /** A hash of all files. It is part of their URLs, so browsers can cache them without a limit. */
  String version() {
    return version;
  }

  Stream<String> names() {
    return files.keySet().stream();
  }

  Optional<byte[]> content(String name) {
    return Optional.ofNullable(files.get(name));
  }

  byte[] gzip(String name) {
    return compressed.computeIfAbsent(name, _ -> Answers.gzip(content(name).orElseThrow()));
  }
}
