package dev.signalbox.http;

import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.Setting.Form;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskType;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.GZIPInputStream;

/** Sends one HTTP request, and fails unless the response has a 2xx status. */
public final class HttpTask implements TaskType {
  private static final Setting URL =
      new Setting(
              "url",
              Form.REQUIRED_TEXT,
              "The URL. References are inserted without encoding, so put a user's text in `query`.")
          .mustBe("an http or https URL without spaces, a user or a password", HttpTask::isUrl);
  private static final Setting METHOD =
      new Setting(
              "method",
              Form.TEXT,
              "The method. Default: `POST` with a `body`, and otherwise `GET`.")
          .mustBe(
              "GET, HEAD, POST, PUT, PATCH, DELETE or OPTIONS",
              text -> text.matches("(?i)GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS"));
  private static final Setting QUERY =
      new Setting("query", Form.MAP, "Query parameters, which are encoded and added to the URL.");
  private static final Setting HEADERS =
      new Setting("headers", Form.MAP, "Request headers, with values in ASCII.")
          .mustBe(
              "a header other than Connection, Content-Length, Expect, Host and Upgrade",
              name ->
                  name.matches("(?i)(?!(connection|content-length|expect|host|upgrade)$)[\\w.-]+"));
  private static final Setting BODY =
      new Setting(
          "body",
          Form.TEXT,
          "The request body, sent as UTF-8. Set its `Content-Type` in `headers`.");
  private static final Setting SAVE =
      new Setting(
              "save",
              Form.TEXT,
              "The file that gets the response body instead of the log. List it in `artifacts` for later tasks.")
          .mustBe(
              "the path of a file inside the working directory",
              path ->
                  !path.contains("\0")
                      && !("/" + path + "/").matches("(?s).*/\\.\\./.*|.*//.*|.*/\\./"));
  private static final Output STATUS = new Output("status", "The status code.");
  private static final Output BYTES = new Output("bytes", "The size of the response body.");

  private static final int REDIRECTS_MAX = 10;
  private static final int CONNECT_SECONDS = 30;
  private static final int PORT_MAX = 65_535;

  @Override
  public Declaration declaration() {
    return new Declaration(
        "http",
        "An [HTTP request](../guides/http.md). The task fails unless the status is 2xx.",
        "{url: 'https://api.example.com/orders', query: {status: open}, save: orders.json}",
        List.of(URL, METHOD, QUERY, HEADERS, BODY, SAVE),
        List.of(STATUS, BYTES));
  }

  @Override
  public void run(TaskContext context) throws IOException, InterruptedException {
    HttpRequest request = request(context);
    Optional<Path> file = context.text(SAVE).map(context.directory()::resolve);
    if (file.filter(Files::isDirectory).isPresent()) {
      throw new IOException("\"save\" names a directory; add the name of a file");
    }
    // Messages omit the path and the query, which may contain credentials, as webhook URLs do.
    String subject = request.method() + " " + origin(request.uri());
    int status;
    try (HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(CONNECT_SECONDS))
            .build()) {
      HttpResponse<InputStream> response = send(client, request);
      status = response.statusCode();
      try (InputStream raw = response.body();
          InputStream body = decoded(raw, response)) {
        context.set(STATUS, Integer.toString(status));

        long bytes =
            file.isPresent() && status / 100 == 2
                ? save(body, file.get())
                : body.transferTo(context.log());
        context.set(BYTES, Long.toString(bytes));
      }
    } catch (IOException e) {
      throw new IOException(subject + " failed: " + reason(e), e);
    }
    if (status / 100 != 2) {
      throw new IOException(
          subject
              + " returned "
              + status
              + (status / 100 == 3 ? "; set \"url\" to the target of the redirect" : ""));
    }
  }

  private static HttpRequest request(TaskContext context) throws IOException {
    StringBuilder url = new StringBuilder(context.text(URL).orElseThrow().split("#", 2)[0]);
    context
        .map(QUERY)
        .forEach(
            (name, value) ->
                url.append(url.indexOf("?") < 0 ? '?' : '&')
                    .append(encode(name))
                    .append('=')
                    .append(encode(value)));
    Optional<String> body = context.text(BODY);
    String method = context.text(METHOD).orElse(body.isPresent() ? "POST" : "GET");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url.toString()))
            .method(
                method.toUpperCase(Locale.ROOT),
                body.map(BodyPublishers::ofString).orElseGet(BodyPublishers::noBody));
    for (Map.Entry<String, String> header : context.map(HEADERS).entrySet()) {
      // Strip the value, because a secret that was read from a file often ends with a line break.
      String value = header.getValue().strip();
      if (!value.matches("[\\t -~]*")) {
        throw new IOException(
            "the header " + header.getKey() + " has a line break or a character outside ASCII");
      }
      request.header(header.getKey(), value);
    }
    return request.build();
  }

  /** Follows GET and HEAD redirects by hand: the JDK would send API key headers to any host. */
  private static HttpResponse<InputStream> send(HttpClient client, HttpRequest first)
      throws IOException, InterruptedException {
    boolean reads =
        first.method().matches("GET|HEAD")
            && first.bodyPublisher().filter(body -> body.contentLength() != 0).isEmpty();
    HttpRequest request = first;
    for (int redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
      Optional<String> location = response.headers().firstValue("Location");
      if (!reads || response.statusCode() / 100 != 3 || location.isEmpty()) {
        return response;
      }
      response.body().close();
      URI target = redirect(request.uri(), location.get());
      boolean sameOrigin = origin(target).equalsIgnoreCase(origin(request.uri()));
      request = HttpRequest.newBuilder(request, (_, _) -> sameOrigin).uri(target).build();
    }
    throw new IOException("more than " + REDIRECTS_MAX + " redirects");
  }

  /** Some servers, such as object stores, compress a response although the request did not ask. */
  private static InputStream decoded(InputStream raw, HttpResponse<?> response) throws IOException {
    String encoding = response.headers().firstValue("Content-Encoding").orElse("");
    if (response.request().method().equals("HEAD") || response.statusCode() == 204) {
      return raw;
    }
    if (encoding.matches("(?i)(x-)?gzip")) {
      return new GZIPInputStream(raw);
    }
    if (encoding.matches("(?i).*(gzip|deflate|compress|br|zstd).*")) {
      throw new IOException("cannot decode a response with the Content-Encoding " + encoding);
    }
    return raw;
  }

  private static URI redirect(URI from, String location) throws IOException {
    try {
      // URI.resolve would drop the last segment of the path for a location that is only a query.
      URI target =
          from.resolve(new URI(location.startsWith("?") ? from.getRawPath() + location : location));
      if (isUrl(target.toString())
          && ("http".equalsIgnoreCase(from.getScheme())
              || "https".equalsIgnoreCase(target.getScheme()))) {
        return target;
      }
    } catch (URISyntaxException ignored) {
      // Use the generic error below. This exception's message quotes the redirect location, which
      // may be a signed URL.
    }
    throw new IOException("a redirect has an invalid target, or one without TLS");
  }

  /** Saves the body atomically, so the file never has partial content. Returns its size. */
  private static long save(InputStream body, Path file) throws IOException {
    Path part =
        Files.createDirectories(Objects.requireNonNull(file.getParent()))
            .resolve("." + UUID.randomUUID() + ".part");
    // Cleans up if the process is terminated by a timeout or a cancellation.
    part.toFile().deleteOnExit();
    try {
      long bytes = Files.copy(body, part);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      return bytes;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static String reason(IOException failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return switch (root) {
      case UnresolvedAddressException _ -> "the host name cannot be resolved";
      case ClosedChannelException _ -> "cannot connect";
      case EOFException _ -> "the connection was closed before the end of the response";
      case FileSystemException file -> "cannot write a file: " + file;
      default -> Objects.requireNonNullElse(root.getMessage(), root.toString());
    };
  }

  private static boolean isUrl(String text) {
    try {
      URI uri = new URI(text);
      return text.matches("(?i)https?://.*")
          && uri.getHost() != null
          && uri.getUserInfo() == null
          && uri.getPort() <= PORT_MAX;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static String origin(URI uri) {
    return uri.getScheme() + "://" + uri.getRawAuthority();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
