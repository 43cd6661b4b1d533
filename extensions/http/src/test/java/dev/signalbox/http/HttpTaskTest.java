package dev.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpTaskTest {
  @TempDir Path directory;
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final HttpServer service = start();
  private final HttpServer other = start();

  HttpTaskTest() throws IOException {}

  private HttpServer start() throws IOException {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
    server.start();
    return server;
  }

  @AfterEach
  void stop() {
    service.stop(0);
    other.stop(0);
  }

  private static String url(HttpServer server, String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + path;
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      received.add(
          "%s %s key=%s body=%s"
              .formatted(
                  exchange.getRequestMethod(),
                  exchange.getRequestURI(),
                  exchange.getRequestHeaders().getFirst("X-Key"),
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
      String path = exchange.getRequestURI().getPath();
      if (path.startsWith("/encoded/")) {
        exchange.getResponseHeaders().add("Content-Encoding", path.split("/", -1)[2]);
        exchange.sendResponseHeaders(200, 0);
        var gzip = new GZIPOutputStream(exchange.getResponseBody());
        gzip.write("text".getBytes(StandardCharsets.UTF_8));
        if (!path.endsWith("/cut")) {
          gzip.finish();
        }
        return;
      }
      String location =
          Map.of("/moved", "/away", "/away", url(other, "/"), "/loop", "/loop").get(path);
      if (location != null) {
        exchange.getResponseHeaders().add("Location", location);
      }
      exchange.sendResponseHeaders(
          location != null ? 302 : path.equals("/missing") ? 404 : 200,
          path.equals("/cut") ? 100 : 4);
      exchange.getResponseBody().write("text".getBytes(StandardCharsets.UTF_8));
      exchange.getResponseBody().flush();
    }
  }

  private void run(String path, Map<String, String> more) throws Exception {
    Map<String, String> settings = new TreeMap<>(more);
    settings.put("url", url(service, path));
    TaskProgram.run(
        "http",
        new TaskContext(
            settings,
            directory,
            new PrintStream(log, true, StandardCharsets.UTF_8),
            directory.resolve("outputs")));
  }

  @Test
  void textArrivesUnchanged() throws Exception {
    run(
        "/a?x=1#part",
        Map.of("query.q r", "a&b=é+#", "headers.X-Key", "k\n", "body", "é\n", "save", "out/file"));
    assertThat(received).containsExactly("POST /a?x=1&q%20r=a%26b%3D%C3%A9%2B%23 key=k body=é\n");
    assertThat(directory.resolve("out/file")).hasContent("text");
    assertThat(directory.resolve("outputs")).hasContent("status:=200\nbytes:=4");
    assertThat(log.size()).isZero();
  }

  @Test
  void headersFollowARedirectOnlyWithinTheOrigin() throws Exception {
    run("/moved", Map.of("headers.X-Key", "k"));
    assertThat(received)
        .containsExactly("GET /moved key=k body=", "GET /away key=k body=", "GET / key=null body=");
    assertThat(log.toString(StandardCharsets.UTF_8)).isEqualTo("text");
  }

  @Test
  void aCompressedResponseIsDecoded() throws Exception {
    run("/encoded/gzip", Map.of("save", "file"));
    assertThat(directory.resolve("file")).hasContent("text");
  }

  @Test
  void nothingIsSentIfTheFileIsADirectory() throws Exception {
    Files.createDirectory(directory.resolve("out"));
    assertThatThrownBy(() -> run("/", Map.of("save", "out"))).hasMessageContaining("a directory");
    assertThat(received).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/missing, method, GET, returned 404, 1",
    "/cut, method, GET, before the end of the response, 1",
    "/encoded/gzip/cut, method, GET, before the end of the response, 1",
    "/encoded/br, method, GET, cannot decode, 1",
    "/loop, method, GET, more than 10 redirects, 11",
    "/moved, method, post, returned 302, 1",
    "/a b, method, GET, without spaces, 0",
    "/, headers.X-Key, 'a\r\nB: c', has a line break, 0",
    "/, save, ../file, inside the working directory, 0",
    "/, pages, 2, too old, 0"
  })
  void aFailureSaysWhyAndSavesNothing(
      String path, String key, String value, String message, int requests) {
    Map<String, String> settings = new TreeMap<>(Map.of("save", "file"));
    settings.put(key, value);
    assertThatThrownBy(() -> run(path, settings)).hasMessageContaining(message);
    assertThat(received).hasSize(requests);
    assertThat(directory.toFile().list()).isSubsetOf("outputs");
  }
}
