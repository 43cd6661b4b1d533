package dev.signalbox.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.net.HttpCalls;
import dev.signalbox.spi.task.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides whether a task's responses are failures, and what its log shows of them. */
final class Responses {
  static final int LOGGED_BYTES_MAX = 64 * 1024;
  private static final int EXCERPT_CHARS = 1_000;
  static final int SNIFFED_BYTES = 1_024;

  /** Without .xls, because many such exports are HTML. */
  private static final String DATA_FILE =
      "(?is).*\\.(csv|tsv|jsonl?|ndjson|xlsx|parquet|zip|gz|pdf|pgp|gpg)";

  private final TaskContext context;
  private final String errorField;
  private HttpHeaders headers = HttpHeaders.of(Map.of(), (_, _) -> true);
  private int status;
  private boolean warned;

  Responses(TaskContext context) {
    this.context = context;
    errorField = context.text(HttpTask.ERROR).orElse("");
  }

  /** Those of the last response. */
  HttpHeaders headers() {
    return headers;
  }

  /** What the task's outputs take from its last response. */
  record Last(int status, HttpHeaders headers) {}

  Last last() {
    return new Last(status, headers);
  }

  void set(Last last) throws IOException {
    headers = last.headers();
    if (status != last.status()) {
      status = last.status();
      context.set(HttpTask.STATUS, status);
    }
  }

  boolean hasSucceeded() {
    return status / 100 == 2;
  }

  boolean allows(int other) {
    List<String> allowed = context.list(HttpTask.ALLOW);
    return allowed.contains(Integer.toString(other)) || allowed.contains(other / 100 + "xx");
  }

  /** Returns whether the status is 2xx, and otherwise logs the body. */
  boolean succeeds(HttpResponse<InputStream> response) throws IOException {
    set(new Last(response.statusCode(), response.headers()));
    if (status / 100 != 2) {
      log(response);
    } else if (!HttpTask.PAGES.isIn(context.settings())
        && !context.flag(HttpTask.PARTIAL)
        && Paging.nextLink(response).isPresent()) {
      context.note(
          WarningCode.HTTP_MORE_PAGES.prefix()
              + "this is only the first page; add pages: {link: header}");
    }
    return hasSucceeded();
  }

  void requireSuccess(HttpResponse<InputStream> response) throws IOException {
    if (!succeeds(response)) {
      throw failure();
    }
  }

  IOException failure() {
    // The target's query may hold a credential.
    String target =
        headers
            .firstValue("Location")
            .map(url -> ", " + Quoting.quote(url.split("[?#]", 2)[0]))
            .orElse("");
    return HttpCalls.failure(
        status, status / 100 == 3 ? "set \"url\" to the target of the redirect" + target : "");
  }

  /** Cuts at a separator, because a secret that is cut in two would not be masked. */
  private static String excerpt(String text) {
    return text.length() <= EXCERPT_CHARS
        ? text
        : Bounds.cut(text, EXCERPT_CHARS).replaceFirst("[^\\s\",]*\\z", "…");
  }

  void show(JsonBody body) {
    context.log().println(excerpt(body.root().toString()));
  }

  void log(HttpResponse<InputStream> response) throws IOException {
    boolean decided = HttpTask.LOG.isIn(context.settings());
    try (InputStream body = Api.decoded(response.body(), response)) {
      byte[] start =
          body.readNBytes(errorField.isEmpty() ? LOGGED_BYTES_MAX + 1 : JsonBody.BYTES_MAX + 1);
      String text = new String(start, UTF_8);
      boolean binary =
          text.indexOf('\0') >= 0 || (text.indexOf('\uFFFD') >= 0 && !isText(response));
      boolean plain = !binary && start.length <= LOGGED_BYTES_MAX;
      // A caller may redirect the task's output to a file.
      boolean mayBeResult = hasSucceeded() && !context.variables().containsKey(FanOut.VARIABLE);
      boolean shown = decided ? context.flag(HttpTask.LOG) : (plain || mayBeResult);
      OutputStream out = shown ? context.log() : OutputStream.nullOutputStream();
      out.write(start);
      long bytes = start.length + body.transferTo(out);
      context.set(HttpTask.BYTES, bytes);
      String type = response.headers().firstValue("Content-Type").orElse("no type");
      if (shown && !decided && !plain) {
        context.warn(
            WarningCode.HTTP_LONG_RESPONSE.prefix()
                + "the response (%s, %d bytes) is only in the log; set \"save\" or \"log\"."
                    .formatted(type, bytes));
      } else if (!shown && !decided) {
        context.log().print(binary ? "" : excerpt(text) + "\n");
        context.note(
            (binary || status / 100 != 2 ? "The" : WarningCode.HTTP_LONG_RESPONSE.prefix() + "the")
                + " response (%s, %d bytes) is not logged; set \"save\" or \"log\"."
                    .formatted(type, bytes));
      }
      if (status / 100 == 2) {
        checkError(text, response);
      }
    }
  }

  private static boolean isText(HttpResponse<?> response) {
    return response
        .headers()
        .firstValue("Content-Type")
        .orElse("")
        .matches("(?i)text/.*|.*(json|xml|charset).*");
  }

  /** A warning's line, if a page such as a sign-in form has come in place of a data file. */
  static Optional<String> webPageWarning(String name, InputStream body) throws IOException {
    // Scripts often send their exports as text/html, so the content decides.
    boolean isPage =
        name.matches(DATA_FILE)
            && new String(body.readNBytes(SNIFFED_BYTES), UTF_8)
                .matches("(?is)\\W*<(!doctype html|html)\\b.*");
    return Optional.of(
            WarningCode.HTTP_ERROR_BODY.prefix()
                + "the response for %s is a web page, such as a sign-in form or an error page."
                    .formatted(name))
        .filter(_ -> isPage);
  }

  /** Checks a body, or its start, that the task need not parse otherwise. */
  void checkError(String text, HttpResponse<?> response) throws IOException {
    boolean named =
        !errorField.isEmpty() && !errorField.equals("none") && response.statusCode() != 204;
    if (named
        || (errorField.isEmpty()
            && text.matches("(?s).*\"(errors|ok)\".*")
            && JsonArray.isJson(text.strip()))) {
      checkError(JsonBody.parse(text), false);
    }
  }

  /** {@code fatal} says that the response also lacks what the task needs of it. */
  void checkError(JsonBody body, boolean fatal) throws IOException {
    checkError(body, fatal, fatal);
  }

  void checkError(JsonBody body, boolean fatal, boolean lacksItems) throws IOException {
    Optional<JsonNode> error =
        errorField.isEmpty()
            ? usualError(body, lacksItems)
            : Optional.of(body.at(JsonBody.path(errorField))).filter(Responses::isSet);
    if (error.isEmpty() || errorField.equals("none")) {
      return;
    }
    String text = "the response reports an error: " + excerpt(error.get().toString());
    if (fatal || !errorField.isEmpty()) {
      throw new IOException(text);
    }
    if (!warned) {
      warned = true;
      context.note(
          WarningCode.HTTP_ERROR_BODY.prefix()
              + text
              + "; set \"error\" to its field, or to none.");
    }
  }

  private static boolean isSet(JsonNode value) {
    return value.isContainerNode()
        ? !value.isEmpty()
        : !(value.isNull() || List.of("", "false", "0").contains(value.asText()));
  }

  private static Optional<JsonNode> usualError(JsonBody body, boolean lacksList) {
    JsonNode errors = body.root().path("errors");
    return Optional.of(errors.path(0).has("message") ? errors : body.root())
        .filter(_ -> body.envelope("").reportsError(!lacksList));
  }
}
