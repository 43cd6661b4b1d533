package dev.signalbox.http;

import dev.signalbox.core.access.Connection;
import dev.signalbox.core.codec.StrictGzip;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.DirectoryStore;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.spi.net.Urls;
import dev.signalbox.spi.task.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;

/** Runs an {@code http} task. */
final class HttpAttempt {
  private static final String HEADER = "header:";

  /** Without the key {@code error}, a larger file is not searched for one. */
  private static final int CHECKED_BYTES_MAX = 1 << 20;

  private final TaskContext context;
  private final Api api;
  private final Api.Call call;
  private final Responses responses;

  private HttpAttempt(TaskContext context, Api api) throws IOException {
    this.context = context;
    this.api = api;
    call = Bodies.call(context);
    responses = new Responses(context);
    api.leaveToCaller(responses::allows);
  }

  static void run(TaskContext context) throws IOException {
    String given = url(context);
    boolean named = context.text(HttpTask.VIA).isPresent();
    Connection connection = named ? context.via() : context.unnamed().with(Connection.URL, given);
    if (!connection.kind().equals("http")) {
      throw new IOException(connection + " has the kind " + connection.kind() + ", not http");
    }
    if (!named && !Urls.isValid(given, "https?")) {
      throw new IOException("with its references replaced, \"url\" must be " + HttpTask.URL_FORM);
    }
    if (context
        .text(HttpTask.SAVE)
        .map(context.directory()::resolve)
        .filter(Files::isDirectory)
        .isPresent()) {
      throw new IOException("\"save\" names a directory; add the name of a file");
    }
    try (Api api = new Api(connection, context::note)) {
      URI url = Urls.withLists(api.resolve(given), context.lists(HttpTask.QUERY));
      HttpAttempt attempt = new HttpAttempt(context, api);
      try {
        if (HttpTask.PAGES.isIn(context.settings()) || HttpTask.ITEMS.isIn(context.settings())) {
          attempt.saveItems(url);
        } else {
          attempt.single(url);
        }
      } catch (IOException e) {
        // A whole URL may be a credential, as a webhook's is, and so may a query.
        String path =
            named && given.matches("[^:?#]+(\\?.*)?") ? given.split("\\?", 2)[0] + " at " : "";
        throw CallFailure.of(attempt.call.method() + " " + path + Urls.origin(url), e);
      }
    }
  }

  private static String url(TaskContext context) {
    StringBuilder url = new StringBuilder(context.text(HttpTask.URL).orElse(""));
    List<String> rest = context.list(HttpTask.URL);
    for (int at = 0; at < rest.size(); at++) {
      url.append(at % 2 == 0 ? Urls.encode(rest.get(at)).replace("%2F", "/") : rest.get(at));
    }
    return url.toString();
  }

  private void single(URI url) throws IOException {
    HttpResponse<InputStream> response = api.send(call, url);
    boolean readsFields =
        context.map(HttpTask.OUTPUTS).values().stream()
            .anyMatch(path -> mayBeField(path, response.headers()));
    if (!responses.succeeds(response)) {
      if (!responses.allows(response.statusCode())) {
        if (response.statusCode() == 404 && api.repeatsBasePath(url)) {
          context
              .log()
              .println(
                  "The path has the connection's own path twice. \"url\" is appended to it, even with a leading slash.");
        }
        throw responses.failure();
      }
      setOutputs(_ -> Optional.empty());
    } else if (HttpTask.SAVE.isIn(context.settings())) {
      Path file = save(response);
      try {
        if (readsFields) {
          readFields(JsonBody.read(opened(file), response));
        } else {
          checkSaved(file, response);
          setOutputs(_ -> Optional.empty());
        }
      } catch (IOException e) {
        Files.delete(file);
        throw e;
      }
    } else if (readsFields) {
      JsonBody body = JsonBody.read(response);
      context.set(HttpTask.BYTES, body.bytes());
      readFields(body);
    } else {
      responses.log(response);
      setOutputs(_ -> Optional.empty());
    }
  }

  /** A JSON field can be named like a required header that the response lacks. */
  private static boolean mayBeField(String path, HttpHeaders headers) {
    return !path.startsWith(HEADER)
        || (!JsonBody.isOptional(path)
            && headers.firstValue(path.substring(HEADER.length()).strip()).isEmpty()
            && headers.firstValue("Content-Type").orElse("json").contains("json"));
  }

  private static InputStream opened(Path file) throws IOException {
    return isGzip(file) ? new StrictGzip(Files.newInputStream(file)) : Files.newInputStream(file);
  }

  private static boolean isGzip(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.read() == 0x1f && in.read() == 0x8b;
    }
  }

  private void readFields(JsonBody body) throws IOException {
    boolean lacksOutput =
        context.map(HttpTask.OUTPUTS).values().stream()
            .anyMatch(
                path -> !path.startsWith(HEADER) && !JsonBody.isOptional(path) && !body.has(path));
    boolean lacksAll =
        context.map(HttpTask.OUTPUTS).values().stream()
            .noneMatch(path -> body.has(JsonBody.path(path)));
    // A job that gets some of its fields, such as a state, may handle the error itself.
    responses.checkError(body, lacksOutput && lacksAll, lacksAll);
    setOutputs(_ -> Optional.of(body));
  }

  private void checkSaved(Path file, HttpResponse<?> response) throws IOException {
    if (!context.text(HttpTask.ERROR).equals(Optional.of("none"))) {
      try (InputStream in = Files.newInputStream(file)) {
        Responses.webPageWarning(file.getFileName().toString(), in).ifPresent(context::note);
      }
    }
    if (context.text(HttpTask.ERROR).filter(field -> !field.equals("none")).isPresent()) {
      responses.checkError(JsonBody.read(opened(file), response), false);
    } else if (Files.size(file) <= CHECKED_BYTES_MAX) {
      responses.checkError(new String(Files.readAllBytes(file), StandardCharsets.UTF_8), response);
    }
  }

  private void saveItems(URI url) throws IOException {
    for (int tries = 1; ; tries++) {
      Pages pages = new Pages(context, api, responses, new Paging(context, api, call, url));
      try (ItemFile items = new ItemFile(context)) {
        pages.readInto(items);
        if (!(tries == 1 && pages.isWorthRepeating(items) && savesAnotherRead(url))) {
          saveList(pages, items);
        }
        return;
      } catch (Pages.PositionLost e) {
        if (tries == Pages.READS_MAX) {
          throw e;
        }
        context.log().println("Starting again at the first page, because " + e.getMessage() + ".");
      }
    }
  }

  /** If this read fails, as at a quota, the first one stands with its warning. */
  private boolean savesAnotherRead(URI url) throws IOException {
    context.log().println("Starting again at the first page, because " + Pages.SHIFTED + ".");
    Responses.Last before = responses.last();
    Pages pages = new Pages(context, api, responses, new Paging(context, api, call, url));
    try (ItemFile items = new ItemFile(context)) {
      try {
        pages.readInto(items);
      } catch (IOException e) {
        context.log().println("Keeping the first read: " + CallFailure.reason(e));
        responses.set(before);
        return false;
      }
      saveList(pages, items);
      return true;
    }
  }

  private void saveList(Pages pages, ItemFile items) throws IOException {
    pages.check(items);
    String name = context.text(HttpTask.SAVE).orElseThrow();
    Path file = context.directory().resolve(name);
    items.saveAs(file, FileKind.of(name).equals(Optional.of(FileKind.JSON_LINES)));
    context.log().println("Items: " + items.count() + ", pages: " + pages.pages());
    context.set(HttpTask.BYTES, Files.size(file));
    context.set(HttpTask.COUNT, items.count());
    setOutputs(path -> Optional.of(pages.withField(path)));
  }

  private Path save(HttpResponse<InputStream> response) throws IOException {
    String name = context.text(HttpTask.SAVE).orElseThrow();
    var store = new DirectoryStore(context.directory(), OptionalLong.empty(), false);
    try (InputStream body = Api.decoded(response.body(), response)) {
      store.write(name, body, -1, true);
    }
    Path file = context.directory().resolve(name);
    if (FileKind.isGzip(name)
        && response.headers().firstValue("Content-Encoding").isPresent()
        && !isGzip(file)) {
      compress(file);
    }
    context.set(HttpTask.BYTES, Files.size(file));
    return file;
  }

  /** Object stores declare a .gz file's own compression as its encoding, which was then removed. */
  private static void compress(Path file) throws IOException {
    Path packed = file.resolveSibling(FileStore.partialName());
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
      Files.copy(file, out);
    }
    Files.move(packed, file, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Without a body, as after an allowed failure, every field is null. */
  private void setOutputs(Function<String, Optional<JsonBody>> bodies) throws IOException {
    for (Map.Entry<String, String> output : context.map(HttpTask.OUTPUTS).entrySet()) {
      String path = JsonBody.path(output.getValue());
      boolean optional = JsonBody.isOptional(output.getValue());
      String json = "null";
      if (path.startsWith(HEADER) && bodies.apply(path).filter(own -> own.has(path)).isEmpty()) {
        List<String> values =
            responses.headers().allValues(path.substring(HEADER.length()).strip());
        if (values.isEmpty() && !optional && responses.hasSucceeded()) {
          throw new IOException("the response has no " + path + "; end it with ? to allow that");
        }
        json = values.isEmpty() ? json : JsonArray.quoted(String.join(", ", values));
      } else {
        JsonBody body = bodies.apply(path).orElse(null);
        json = (body == null || (optional && !body.has(path))) ? json : required(body, path);
      }
      context.set(output.getKey(), json);
    }
  }

  private String required(JsonBody body, String path) throws IOException {
    if (body.at(path).isMissingNode()) {
      throw body.lacks(path);
    }
    if (!body.has(path)) {
      context.note(
          WarningCode.HTTP_NULL_FIELD.prefix()
              + "%s is null, because a field above it is; end it with ? to allow that."
                  .formatted(Quoting.quote(path)));
    }
    return body.at(path).toString();
  }
}
