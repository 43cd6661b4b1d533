package dev.signalbox.http;

import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.connection.FileStore;
import dev.signalbox.spi.net.HttpCalls;
import dev.signalbox.spi.net.Urls;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads single files from a web server. */
final class HttpFiles implements FileStore {
  private final Api api;

  /** The responses of {@link #stat}, which uses GET because many services reject HEAD. */
  private final Map<String, InputStream> unread = new HashMap<>();

  private final Map<String, String> warnings = new HashMap<>();

  HttpFiles(Api api) {
    this.api = api;
  }

  @Override
  public Optional<Item> stat(String path) throws IOException {
    HttpResponse<InputStream> response = api.get(Urls.encode(path).replace("%2F", "/"));
    if (response.statusCode() == 404) {
      return Optional.empty();
    }
    var body = new BufferedInputStream(Api.decoded(HttpCalls.success(response), response));
    unread.put(path, body);
    if (Paging.nextLink(response).isPresent()) {
      warnings.put(
          path,
          WarningCode.HTTP_MORE_PAGES.prefix()
              + path
              + " links to a next page. Fetch the list with \"http\" and \"pages: {link: header}\".");
    }
    body.mark(Responses.SNIFFED_BYTES);
    Responses.webPageWarning(path, body).ifPresent(line -> warnings.put(path, line));
    body.reset();
    var headers = response.headers();
    long size =
        headers.firstValue("Content-Encoding").isPresent()
            ? -1
            : headers.firstValueAsLong("Content-Length").orElse(-1);
    return Optional.of(
        new Item(
            path,
            size,
            headers.firstValue("ETag").or(() -> headers.firstValue("Last-Modified")).orElse(""),
            headers.firstValue("Last-Modified").map(HttpFiles::epochMs).orElse(0L)));
  }

  @Override
  public Optional<String> warning(Item file) {
    return Optional.ofNullable(warnings.get(file.path()));
  }

  private static long epochMs(String date) {
    try {
      return DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from).toEpochMilli();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  @Override
  public InputStream read(Item file) throws IOException {
    if (!unread.containsKey(file.path()) && stat(file.path()).isEmpty()) {
      throw new IOException("it no longer exists");
    }
    return Objects.requireNonNull(unread.remove(file.path()));
  }

  @Override
  public void list(String directory, String prefix, Predicate<Item> sink) throws IOException {
    throw readOnly();
  }

  @Override
  public void write(String path, InputStream content, long size, boolean replace)
      throws IOException {
    throw readOnly();
  }

  @Override
  public void delete(String path) throws IOException {
    throw readOnly();
  }

  private static IOException readOnly() {
    return new IOException(
        "a location of an http connection only reads one file, without a query; use an \"http\" task");
  }

  @Override
  public String address(String path) {
    return "http:" + path;
  }

  @Override
  public void close() {
    api.close();
  }
}
