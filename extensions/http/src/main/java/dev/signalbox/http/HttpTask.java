package dev.signalbox.http;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Location;
import dev.signalbox.spi.net.Urls;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.Setting.Form;
import dev.signalbox.spi.task.Setting.Use;
import dev.signalbox.spi.task.TaskContext;
import dev.signalbox.spi.task.TaskType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings and outputs of the {@code http} task. {@link HttpAttempt} runs it. */
public final class HttpTask implements TaskType {
  static final Setting VIA =
      new Setting(
          Location.VIA,
          Form.TEXT,
          "The [connection](../guides/connections.md) with the base URL and the authentication.");
  static final Setting URL =
      new Setting(
          "url",
          Form.URL,
          "The URL or, with `via`, a path. References after its first `/` or `?` are encoded, except for slashes.");
  static final Setting METHOD =
      new Setting(
              "method", Form.TEXT, "The method. Default: `POST` with a body, and otherwise `GET`.")
          .mustBe(
              "GET, HEAD, POST, PUT, PATCH, DELETE or OPTIONS",
              text -> text.matches("(?i)GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS"));
  static final Setting QUERY =
      new Setting(
          "query",
          Form.LISTS,
          "Query parameters, which are encoded and added to the URL. A list repeats its parameter.");
  static final Setting HEADERS =
      new Setting("headers", Form.MAP, "Request headers, with values in ASCII.")
          .mustBe(
              "a header other than Connection, Content-Length, Expect, Host and Upgrade",
              name ->
                  name.matches("(?i)(?!(connection|content-length|expect|host|upgrade)$)[\\w.-]+"));
  static final Setting JSON =
      new Setting(
          "json",
          Form.JSON,
          "A JSON body, written as YAML. A reference is a string, unless it has the filter `json`.");
  static final Setting FORM =
      new Setting(
          "form",
          Form.MAP,
          "The fields of a URL-encoded body, or with `files` of a multipart body.");
  static final Setting FILES =
      new Setting(
          "files",
          Form.LISTS,
          "Assets or artifacts to send as `multipart/form-data`, by the names of their fields.");
  static final Setting BODY =
      new Setting(
          "body", Form.TEXT, "Another body, sent as UTF-8. Set its `Content-Type` in `headers`.");
  static final Setting UPLOAD = localFile("upload", "An asset or artifact to send as the body.");
  static final Setting ALLOW =
      new Setting(
              "allow-status",
              Form.LIST,
              "Statuses other than 2xx that are no failure, such as `404` or `5xx`. Their body only goes to the log. With `pages`, they end the list after its first page.")
          .mustBe("a status such as 404 or 5xx", text -> text.matches("[1-5](\\d\\d|xx)"));
  static final Setting OUTPUTS =
      new Setting(
              "outputs",
              Form.MAP,
              "Task outputs, each with its field in the JSON response, such as `{id: data.id}`, or with `header:NAME`. A final `?` makes a field optional.")
          .mustBe(
              "a name with letters, digits and _, other than state",
              name -> Bounds.isVariable(name) && !name.equals("state"))
          .usedAs(Use.OUTPUTS);
  static final Setting SAVE =
      localFile("save", "The artifact that gets the response body instead of the log.")
          .usedAs(Use.RESULT);
  static final Setting ITEMS =
      new Setting(
          "items",
          Form.TEXT,
          "The field with the list to save. A final `?` takes a missing list as empty. Default: the whole response.");
  static final Setting KEY =
      new Setting(
          "key",
          Form.LIST,
          "The fields that identify an item. Of an item that comes twice, the last version is saved.");
  static final Setting PARTIAL =
      Setting.flag(
          "partial", "`true` gives no warning if the service has more items than the task reads.");
  static final Setting ERROR =
      new Setting(
          "error",
          Form.TEXT,
          "The field that [fails the task](../guides/http.md#errors-with-status-200) if it has a value, or `none`.");
  static final Setting LOG =
      Setting.flag(
          "log",
          "Whether to log a response that is not saved or read. In a loop, the default is to log only text of up to 64 KiB.");
  static final Setting PAGES =
      new Setting("pages", Form.MAP, "How to find the [next page](../guides/http.md#pages).")
          .mustBe("one of " + Paging.KEYS.replace("|", ", "), name -> name.matches(Paging.KEYS));
  static final Output STATUS = new Output("status", "The status code.");
  static final Output BYTES = new Output("bytes", "The size of the body or the saved file.");
  static final Output COUNT = new Output("items", "With `items` or `pages`: the number of items.");
  static final String URL_FORM = "an http or https URL without spaces, a user or a password";

  private static Setting localFile(String name, String description) {
    return new Setting(name, Form.TEXT, description)
        .mustBe("the path of a file inside the working directory", HttpTask::isLocalFile);
  }

  static boolean isLocalFile(String path) {
    return !("/" + path + "/").matches("(?s).*/\\.\\./.*|.*//.*|.*/\\./");
  }

  @Override
  public Declaration declaration() {
    return new Declaration(
        "http",
        "An [HTTP request](../guides/http.md). The task fails unless the status is 2xx.",
        "{url: 'https://api.example.com/orders', query: {status: open}, save: orders.json}",
        List.of(
            VIA, URL, METHOD, QUERY, HEADERS, JSON, FORM, FILES, BODY, UPLOAD, ALLOW, ERROR,
            OUTPUTS, SAVE, LOG, ITEMS, PAGES, KEY, PARTIAL),
        List.of(STATUS, BYTES, COUNT),
        HttpTask::conflict,
        HttpTask::hint);
  }

  private static Optional<String> hint(Map<String, String> settings) {
    return Optional.of(
            "references in \"body\" are not escaped, so a value with a quote or < changes the document; use \"json\" or \"form\" if the service takes them")
        .filter(
            _ ->
                settings
                    .getOrDefault(BODY.name(), "")
                    .matches("(?s)\\s*[<{\\[].*\\$\\{(params|tasks|each|vars)[^|}]*}.*"));
  }

  private static Optional<String> conflict(Map<String, String> settings) {
    String url = settings.getOrDefault(URL.name(), "");
    if (!VIA.isIn(settings) && !url.contains("${") && !Urls.isValid(url, "https?")) {
      return Optional.of("needs \"via\", or a \"url\" that is " + URL_FORM);
    }
    if (Stream.of(JSON, FORM.isIn(settings) ? FORM : FILES, BODY, UPLOAD)
            .filter(each -> each.isIn(settings))
            .count()
        > 1) {
      return Optional.of(
          "can have only one of json, form, body and upload, and files only with form");
    }
    boolean lists = PAGES.isIn(settings) || ITEMS.isIn(settings);
    if (lists && (!SAVE.isIn(settings) || (ALLOW.isIn(settings) && !PAGES.isIn(settings)))) {
      return Optional.of(
          "has \"items\" or \"pages\", so it needs \"save\" or, outside a loop, \"into\", and takes no \"allow-status\" without \"pages\"");
    }
    if (KEY.isIn(settings) && !lists) {
      return Optional.of("takes \"key\" only with \"items\" or \"pages\"");
    }
    if (PAGES.isIn(settings)
        && OUTPUTS.entriesIn(settings).values().stream()
            .filter(path -> !path.startsWith("header:"))
            .flatMap(path -> Pages.indexIn(path, settings.getOrDefault(ITEMS.name(), "")).stream())
            .anyMatch(index -> !index.matches("0|-1"))) {
      return Optional.of(
          "has \"pages\", so its \"outputs\" can read only the items 0 and -1 of the list");
    }
    return Paging.problem(
        PAGES.entriesIn(settings),
        JSON.isIn(settings) || (FORM.isIn(settings) && !FILES.isIn(settings)));
  }

  @Override
  public void run(TaskContext context) throws IOException {
    HttpAttempt.run(context);
  }
}
