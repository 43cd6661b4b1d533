package dev.signalbox.checks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Records the REST routes and metrics of a temporary server, started from the class path. */
final class HttpNames {
  private HttpNames() {}

  static void write(Path out) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("signalbox-names");
    // The Armada routes and metrics exist only when a target is set. It does not have to answer.
    try (ServerSocket armada = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process server = start(data, armada.getLocalPort());
      try {
        String address = awaitAddress(server);
        Files.write(out.resolve("routes.txt"), routes(get(address, "/openapi.json")));
        Files.write(out.resolve("metrics.txt"), metrics(get(address, "/metrics")));
      } finally {
        List<ProcessHandle> children = server.descendants().toList();
        server.destroyForcibly().waitFor();
        children.forEach(ProcessHandle::destroyForcibly);
      }
    } finally {
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.toList().reversed()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private static Process start(Path data, int armadaPort) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + data,
            "-cp",
            System.getProperty("java.class.path"),
            "dev.signalbox.server.Main",
            "--local",
            "--data-dir=" + data.resolve("data"),
            "--worker.slots=0",
            "--docker.host=none",
            "--armada.target=127.0.0.1:" + armadaPort)
        .redirectErrorStream(true)
        .start();
  }

  private static String awaitAddress(Process server) throws IOException {
    StringBuilder log = new StringBuilder();
    BufferedReader lines = server.inputReader(StandardCharsets.UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith("ready ")) {
        return line.replaceFirst(".* http=(\\S+).*", "$1");
      }
      log.append('\n').append(line);
    }
    throw new IOException("the server did not start:" + log);
  }

  private static String get(String address, String path) throws IOException {
    try (InputStream body = URI.create("http://" + address + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static SortedSet<String> routes(String openApi) throws IOException {
    SortedSet<String> names = new TreeSet<>();
    for (var path : new ObjectMapper().readTree(openApi).path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        String route = operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
        names.add(route);
        for (JsonNode parameter : operation.getValue().path("parameters")) {
          if (parameter.path("in").asText().equals("query")) {
            names.add(route + "?" + parameter.path("name").asText());
          }
        }
      }
    }
    return names;
  }

  private static List<String> metrics(String exposition) {
    String prefix = "# TYPE ";
    return exposition
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .sorted()
        .toList();
  }
}
