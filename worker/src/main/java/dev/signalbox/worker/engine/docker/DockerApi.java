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
 * What a Docker daemon is asked for. A daemon that says no is a {@link RefusedException}; any other
 * {@link IOException} means that it was not reached, or was lost on the way, and may be repeated.
 */
final class DockerApi {
  /** The newest version of the API whose description was read for this. */
  private static final int MINOR_MAX = 51;

  private static final String JSON_TYPE = "Content-Type: application/json";
  private static final String TAR_TYPE = "Content-Type: application/x-tar";
  private static final byte[] NOTHING = {};
  private static final int ERROR_BYTES_MAX = 64 * 1024;
  private static final int ERROR_CHARS_MAX = 200;

  private final DockerHost host;

  /** As in {@code /v1.41}; empty until the daemon was asked. */
  private volatile String version = "";

  private volatile boolean podman;

  DockerApi(DockerHost host) {
    this.host = host;
  }

  /** The daemon has understood, and will not do it. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;
    private final int status;

    RefusedException(int status, String words) {
      super(words);
      this.status = status;
    }

    /** What the daemon says. */
    String words() {
      return String.valueOf(getMessage());
    }

    boolean notFound() {
      return status == 404;
    }

    boolean conflict() {
      return status == 409;
    }
  }

  /** A container in a list. */
  record Listed(String name, String worker, boolean running) {}

  /** Asks whether it is there. */
  void ping() throws IOException {
    try (HttpExchange exchange = new HttpExchange(host.address(), request("GET", "/_ping"))) {
      check(exchange);
      String[] told = exchange.header("api-version").split("\\.", -1);
      if (told.length != 2 || !told[0].equals("1") || !told[1].matches("[0-9]{1,4}")) {
        throw new IOException(host + " responds, but is not a Docker daemon");
      }
      podman = !exchange.header("libpod-api-version").isEmpty();
      version = "/v1." + Math.min(MINOR_MAX, Integer.parseInt(told[1]));
    }
  }

  /** Whether it is Podman's Docker-compatible service. */
  boolean isPodman() throws IOException {
    if (version.isEmpty()) {
      ping();
    }
    return podman;
  }

  /** Makes a container, which does not run yet. */
  void create(String name, ObjectNode config) throws IOException {
    byte[] body = Json.MAPPER.writeValueAsBytes(config);
    call(new Request("POST", "/containers/create?name=" + name, JSON_TYPE, body));
  }

  /** Unpacks a tar archive at the container's root. */
  void unpack(String name, byte[] tar) throws IOException {
    call(new Request("PUT", "/containers/" + name + "/archive?path=/", TAR_TYPE, tar));
  }

  /** The same for an archive in a file. */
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
              .orElseThrow(() -> new RefusedException(400, path + " is not a regular file")));
    } catch (RefusedException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Starts it.
   *
   * @return false if it runs already
   */
  boolean start(String name) throws IOException {
    return call(request("POST", "/containers/" + name + "/start")) != 304;
  }

  /**
   * Ends it with its stop signal, and after a while by force. Comes back when it has ended.
   *
   * @return false if it did not run
   */
  boolean stop(String name, long seconds) throws IOException {
    return call(request("POST", "/containers/" + name + "/stop?t=" + seconds)) != 304;
  }

  /** How it is; empty if there is none. */
  Optional<ContainerState> inspect(String name) throws IOException {
    try (HttpExchange exchange = open(request("GET", "/containers/" + name + "/json"))) {
      return Optional.of(ContainerState.of(read(exchange))).filter(state -> !state.removed());
    } catch (RefusedException e) {
      if (e.notFound()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** What a running container uses at this moment. */
  JsonNode stats(String name) throws IOException {
    String query = "/stats?stream=false&one-shot=true";
    try (HttpExchange exchange = open(request("GET", "/containers/" + name + query))) {
      return read(exchange);
    }
  }

  /** All that it writes from now on, as it comes, in the daemon's frames. */
  HttpExchange attach(String name) throws IOException {
    return open(request("POST", "/containers/" + name + "/attach?stream=1&stdout=1&stderr=1"));
  }

  /**
   * All that it has written, in the same frames.
   *
   * @param follow goes on until it ends, but may leave out the last of it
   */
  HttpExchange logs(String name, boolean follow) throws IOException {
    String query = "/logs?stdout=1&stderr=1&follow=" + (follow ? 1 : 0);
    return open(request("GET", "/containers/" + name + query));
  }

  /** Removes it, also if it runs; nothing if there is none. */
  void remove(String name) throws IOException {
    try {
      call(removal(name));
    } catch (RefusedException e) {
      // A conflict: somebody else removes it at this moment.
      if (!e.notFound() && !e.conflict()) {
        throw e;
      }
    }
  }

  /** What {@link #remove} sends, for somebody else to send. */
  byte[] removalBytes(String name) {
    Request request = removal(name);
    return HttpExchange.bytes(
        new Request(request.method(), version + request.target(), request.header(), NOTHING));
  }

  private static Request removal(String name) {
    return request("DELETE", "/containers/" + name + "?force=1&v=1");
  }

  /** All containers that have this label. */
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

  /** Fetches an image from its registry; comes back when it is there. */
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
          throw new RefusedException(500, error);
        }
      }
    }
  }

  /** Answers the status. */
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
    // A daemon that is leaving, or a proxy before one that is not there.
    throw status >= 502 && status <= 504
        ? new IOException(message)
        : new RefusedException(status, message);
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
