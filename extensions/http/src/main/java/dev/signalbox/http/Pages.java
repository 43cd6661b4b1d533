package dev.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.spi.net.Urls;
import dev.signalbox.spi.task.TaskContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The items of all pages of a response, as a stream of JSON lines or of one JSON array. */
final class Pages extends InputStream {
  private static final int PAGES_MAX = 10_000;
  private static final Pattern NEXT_LINK =
      Pattern.compile("(?i)<([^>]*)>[^<]*?;\\s*rel\\s*=\\s*(?:\"(?:[^\"]*\\s)?)?next(?![\\w-])");

  @FunctionalInterface
  interface Requests {
    /** Returns a successful response. */
    HttpResponse<InputStream> send(URI url) throws IOException;
  }

  /**
   * {@code paging} is the setting {@code pages}, and {@code items} the path of each page's list.
   */
  record Layout(Map<String, String> paging, String items, boolean lines) {}

  private final Requests requests;
  private final Layout layout;
  private final TaskContext context;
  private final Set<String> seen = new HashSet<>();
  private Optional<URI> next;
  private InputStream page = InputStream.nullInputStream();
  private @Nullable JsonBody first;
  private @Nullable JsonBody last;
  private @Nullable JsonBody lastFilled;
  private int pages;
  private long items;

  Pages(Requests requests, URI url, Layout layout, TaskContext context) {
    this.requests = requests;
    this.layout = layout;
    this.context = context;
    next = Optional.of(url);
  }

  static Optional<String> problem(Map<String, String> paging) {
    if (!paging.isEmpty()
        && Stream.of("link", "cursor", "offset", "page").filter(paging::containsKey).count() != 1) {
      return Optional.of("needs one of link, cursor, offset and page in \"pages\"");
    }
    if (!paging.getOrDefault("at-most", "1").matches("[1-9]\\d{0,8}")) {
      return Optional.of("needs a positive number for \"at-most\"");
    }
    return Optional.of(
            "needs \"cursor\" and \"param\" together, as in pages: {cursor: FIELD, param: QUERY-PARAMETER}")
        .filter(_ -> paging.containsKey("cursor") != paging.containsKey("param"));
  }

  static Optional<String> nextLink(HttpResponse<?> response) {
    return response.headers().allValues("Link").stream()
        .flatMap(header -> NEXT_LINK.matcher(header).results())
        .map(link -> link.group(1))
        .findFirst();
  }

  int pages() {
    return pages;
  }

  long items() {
    return items;
  }

  /**
   * The page that has the field of an output. The list starts on the first page, and ends on the
   * last one with items. Other fields, such as a token for the next poll, are on the last page.
   */
  JsonBody withField(String path) {
    String index = indexIn(path, layout.items).orElse("");
    return Objects.requireNonNull(
        index.isEmpty() ? last : index.startsWith("-") ? lastFilled : first);
  }

  /** The index with which the path reads the list: absent if it does not, and "" for all items. */
  static Optional<String> indexIn(String path, String items) {
    String list = JsonBody.dotted(items);
    String field = JsonBody.dotted(path.replaceFirst("\\?$", "")) + ".";
    String prefix = list.isEmpty() ? "" : list + ".";
    return field.startsWith(prefix)
        ? Optional.of(field.substring(prefix.length()).split("\\.", 2)[0])
        : Optional.empty();
  }

  @Override
  public int read() throws IOException {
    return current().read();
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    return current().read(buffer, offset, length);
  }

  private InputStream current() throws IOException {
    while (page.available() == 0 && next.isPresent()) {
      URI url = next.get();
      page =
          new ByteArrayInputStream(
              CallFailure.during("page " + (pages + 1), () -> fetch(url))
                  .getBytes(StandardCharsets.UTF_8));
    }
    return page;
  }

  private String option(String name) {
    return layout.paging.getOrDefault(name, "");
  }

  private String fetch(URI url) throws IOException {
    if (++pages > (option("at-most").isEmpty() ? PAGES_MAX : Integer.parseInt(option("at-most")))) {
      throw new IOException("there are more pages than \"at-most\" in \"pages\" allows");
    }
    HttpResponse<InputStream> response = requests.send(url);
    JsonBody body = JsonBody.read(Api.decoded(response.body(), response));
    last = body;
    JsonNode list = response.statusCode() == 204 ? body.root() : body.require(layout.items);
    if (!list.isArray() && response.statusCode() != 204) {
      context.log().println(body.root());
      throw new IOException(
          (pages > 1
                  ? "unlike the first page, it has no list; "
                  : "set \"items\" to the field of the response that has the list; ")
              + body.shape());
    }
    if (!seen.add(url.toString())
        || (!list.isEmpty()
            && !seen.add(Hashes.sha256Hex(list.toString().getBytes(StandardCharsets.UTF_8))))) {
      throw new IOException("it repeats an earlier page; check the names in \"pages\"");
    }
    first = pages == 1 ? body : first;
    lastFilled = pages == 1 || !list.isEmpty() ? body : lastFilled;
    next = following(url, response, body, list.size());
    StringBuilder text = new StringBuilder(layout.lines || pages > 1 ? "" : "[");
    for (JsonNode item : list) {
      text.append(items++ > 0 && !layout.lines ? "," : "").append(item).append('\n');
    }
    return text.append(layout.lines || next.isPresent() ? "" : "]\n").toString();
  }

  private Optional<URI> following(URI url, HttpResponse<?> response, JsonBody body, int count)
      throws IOException {
    if (layout.paging.isEmpty()
        || (!option("more").isEmpty() && !body.require(option("more")).asBoolean())) {
      return Optional.empty();
    }
    String counter = option("offset") + option("page");
    if (!counter.isEmpty()) {
      // Only an empty page ends the list, because a service may return fewer items than asked.
      boolean byPage = option("offset").isEmpty();
      Matcher given =
          Pattern.compile("(?:^|&)" + Pattern.quote(counter) + "=(\\d{1,18})")
              .matcher(String.valueOf(url.getQuery()));
      long position = given.find() ? Long.parseLong(given.group(1)) : 0;
      return Optional.of(
              Urls.withQuery(url, Map.of(counter, Long.toString(position + (byPage ? 1 : count)))))
          .filter(_ -> count > 0);
    }
    String value =
        option("link").equals("header")
            ? nextLink(response).orElse("")
            : field(body, option("link") + option("cursor"));
    if (value.isEmpty()) {
      if (!option("more").isEmpty()) {
        throw new IOException("the response says that there is more, but has no next page");
      }
      return Optional.empty();
    }
    return Optional.of(
        option("cursor").isEmpty()
            ? Api.follow(response.uri(), value.replace(" ", "%20"))
            : Urls.withQuery(url, Map.of(option("param"), value)));
  }

  private String field(JsonBody body, String path) throws IOException {
    JsonNode value = body.at(path);
    if (value.isContainerNode()) {
      throw new IOException("the field " + Quoting.quote(path) + " is not one value");
    }
    if (value.isMissingNode() && pages == 1) {
      // Many services omit the field on the last page, so its absence alone is no error.
      Optional<String> meant = body.meantBy(path);
      if (meant.isPresent()) {
        throw new IOException(
            "the response has no field "
                + Quoting.quote(path)
                + ". Did you mean "
                + Quoting.quote(meant.get())
                + "?");
      }
      context.note(
          WarningCode.HTTP_MORE_PAGES.prefix()
              + "the first page has no field "
              + Quoting.quote(path)
              + ", so it counts as the only page; "
              + body.shape());
    }
    return value.isNull() || value.isBoolean() ? "" : value.asText();
  }
}
