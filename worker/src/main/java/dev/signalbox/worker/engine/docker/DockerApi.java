package dev.signalbox.worker.engine.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.files.Archives;
import dev.signalbox.worker.engine.docker.HttpExchange.Request;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A client for the Docker API. A rejected request throws {@link RejectedException}. Any other
 * {@link IOException} is a connection failure, and the call may be retried.
 */
final class DockerApi {
  /** The newest minor API version that this client was written against. */
  private static final int MINOR_MAX = 51;

  private static final String JSON_TYPE = "Content-Type: application/json";
  private static final String TAR_TYPE = "Content-Type: application/x-tar";
  private static final byte[] NOTHING = {};
  private static final int ERROR_BYTES_MAX = 64 * 1024;
  private static final int ERROR_CHARS_MAX = 200;

  private final DockerHost host;

  /** The URL prefix, such as {@code /v1.41}; empty until the first ping. */
  private volatile String version = "";

  private volatile boolean podman;

  DockerApi(DockerHost host) {
    this.host = host;
  }

  static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;
    private final int status;

    RejectedException(int status, String message) {
      super(message);
      this.status = status;
    }

    String errorMessage() {
      return String.valueOf(getMessage());
    }

    boolean notFound() {
      return status == 404;
    }

    boolean conflict() {
      return status == 409;
    }
  }

  record Listed(String name, String worker, boolean running) {}

  /** Checks that the daemon responds, and negotiates the API version. */
  void ping() throws IOException {
    try (HttpExchange exchange = new HttpExchange(host.address(), request("GET", "/_ping"))) {
      check(exchange);
      String[] parts = exchange.header("api-version").split("\\.", -1);
      if (parts.length != 2 || !parts[0].equals("1") || !parts[1].matches("[0-9]{1,4}")) {
        throw new IOException(host + " responds, but is not a Docker daemon");
      }
      podman = !exchange.header("libpod-api-version").isEmpty();
      version = "/v1." + Math.min(MINOR_MAX, Integer.parseInt(parts[1]));
    }
  }

  /** Whether the daemon is Podman's Docker-compatible service. */
  boolean isPodman() throws IOException {
    if (version.isEmpty()) {
      ping();
    }
    return podman;
  }

  /** Creates a container without starting it. */
  void create(String name, ObjectNode config) throws IOException {
    byte[] body = Json.MAPPER.writeValueAsBytes(config);
    call(new Request("POST", "/containers/create?name=" + name, JSON_TYPE, body));
  }

  /** Unpacks a tar archive at the container's root. */
  void unpack(String name, byte[] tar) throws IOException {
    call(new Request("PUT", "/containers/" + name + "/archive?path=/", TAR_TYPE, tar));
  }

  void unpack(String name, Path tar) throws IOException {
    String target = "/containers/" + name + "/archive?path=/";
    call(new Request("PUT", target, TAR_TYPE, NOTHING, Optional.of(tar)));
  }

  /** A tar archive of a path in a container, which may have ended. */
  HttpExchange archive(String name, String path) throws IOException {
    return open(request("GET", "/containers/" + name + "/archive?path=" + encoded(path)));
  }

  /** The first bytes of a file in a container, which may have ended; empty if either is missing. */
  Optional<byte[]> file(String name, String path, int bytesMax) throws IOException {
    try (HttpExchange exchange = archive(name, path)) {
      return Optional.of(
          Archives.firstFile(exchange.body(), bytesMax)
              .orElseThrow(() -> new RejectedException(400, path + " is not a regular file")));
    } catch (RejectedException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Starts the container. Returns false if it is already running. */
  boolean start(String name) throws IOException {
    return call(request("POST", "/containers/" + name + "/start")) != 304;
  }

  /** Signals, kills after the timeout, and waits for the end. False if it was not running. */
  boolean stop(String name, long seconds) throws IOException {
    return call(request("POST", "/containers/" + name + "/stop?t=" + seconds)) != 304;
  }

  /** Returns the container's state; empty if it does not exist. */
  Optional<ContainerState> inspect(String name) throws IOException {
    try (HttpExchange exchange = open(request("GET", "/containers/" + name + "/json"))) {
      return Optional.of(ContainerState.of(read(exchange))).filter(state -> !state.removed());
    } catch (RejectedException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  JsonNode stats(String name) throws IOException {
    String query = "/stats?stream=false&one-shot=true";
    try (HttpExchange exchange = open(request("GET", "/containers/" + name + query))) {
      return read(exchange);
    }
  }

  /** Streams the container's future output in Docker's multiplexed format. */
  HttpExchange attach(String name) throws IOException {
    return open(request("POST", "/containers/" + name + "/attach?stream=1&stdout=1&stderr=1"));
  }

  /** Streams the multiplexed log. Following it to the container's end may miss the last lines. */
  HttpExchange logs(String name, boolean follow) throws IOException {
    String query = "/logs?stdout=1&stderr=1&follow=" + (follow ? 1 : 0);
    return open(request("GET", "/containers/" + name + query));
  }

  /** Removes the container if it exists, even if it is running. */
  void remove(String name) throws IOException {
    try {
      call(removal(name));
    } catch (RejectedException e) {
      // A conflict means that a removal is already in progress.
      if (!e.notFound() && !e.conflict()) {
        throw e;
      }
    }
  }

  /** Returns the raw HTTP request of {@link #remove}, for the supervisor to send. */
  byte[] removalBytes(String name) {
    Request request = removal(name);
    return HttpExchange.bytes(
        new Request(request.method(), version + request.target(), request.header(), NOTHING));
  }

  private static Request removal(String name) {
    return request("DELETE", "/containers/" + name + "?force=1&v=1");
  }

  List<Listed> list(String label, String value) throws IOException {
    ObjectNode filters = Json.MAPPER.createObjectNode();
    filters.putArray("label").add(label + "=" + value);
    String query = "/containers/json?all=1&filters=" + encoded(filters.toString());
    try (HttpExchange exchange = open(request("GET", query))) {
      List<Listed> found = new ArrayList<>();
      for (JsonNode each : read(exchange)) {
        String name = each.path("Names").path(0).asText().replaceFirst("^/", "");
        String worker = each.path("Labels").path(ContainerConfig.WORKER_LABEL).asText();
        found.add(new Listed(name, worker, each.path("State").asText().equals("running")));
      }
      return found;
    }
  }

  /** Pulls an image, and blocks until the pull is complete. */
  void pull(String image, Optional<ObjectNode> login) throws IOException {
    byte[] auth = Json.MAPPER.writeValueAsBytes(login.orElseGet(Json.MAPPER::createObjectNode));
    String header = "X-Registry-Auth: " + Base64.getUrlEncoder().encodeToString(auth);
    boolean tagged = image.indexOf(':', image.lastIndexOf('/') + 1) >= 0;
    String name = tagged ? image : image + ":latest";
    try (HttpExchange exchange =
            open(
                new Request("POST", "/images/create?fromImage=" + encoded(name), header, NOTHING));
        MappingIterator<JsonNode> steps =
            Json.MAPPER.readerFor(JsonNode.class).readValues(exchange.body())) {
      while (steps.hasNextValue()) {
        String error = steps.nextValue().path("error").asText();
        if (!error.isEmpty()) {
          throw new RejectedException(500, error);
        }
      }
    }
  }

  /** Sends the request and returns the HTTP status. */
  private int call(Request request) throws IOException {
    try (HttpExchange exchange = open(request)) {
      return exchange.status();
    }
  }

  private HttpExchange open(Request request) throws IOException {
    if (version.isEmpty()) {
      ping();
    }
    HttpExchange exchange =
        new HttpExchange(host.address(), request.to(version + request.target()));
    try {
      check(exchange);
      return exchange;
    } catch (IOException e) {
      exchange.close();
      throw e;
    }
  }

  private static void check(HttpExchange exchange) throws IOException {
    int status = exchange.status();
    if (status < 400) {
      return;
    }
    String message = errorMessage(exchange);
    // 502 to 504 are transient: the daemon is shutting down, or a proxy cannot reach it.
    throw status >= 502 && status <= 504
        ? new IOException(message)
        : new RejectedException(status, message);
  }

  /** The daemon answers with JSON, but a proxy before it may send HTML or text. */
  private static String errorMessage(HttpExchange exchange) throws IOException {
    String body = new String(exchange.body().readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8);
    String status = "status " + exchange.status();
    try {
      return Json.MAPPER.readTree(body).path("message").asText(status);
    } catch (JsonProcessingException e) {
      String text = body.replaceAll("<[^>]*>", " ").replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
      return status + ": " + text.substring(0, Math.min(text.length(), ERROR_CHARS_MAX));
    }
  }

  private static JsonNode read(HttpExchange exchange) throws IOException {
    try (InputStream body = exchange.body()) {
      return Json.MAPPER.readTree(body);
    }
  }

  private static Request request(String method, String target) {
    return new Request(method, target, JSON_TYPE, NOTHING);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
