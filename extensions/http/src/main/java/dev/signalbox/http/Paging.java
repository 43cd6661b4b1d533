package dev.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.spi.net.Urls;
import dev.signalbox.spi.task.TaskContext;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The request for a list's current page, and how the setting {@code pages} advances it. */
final class Paging {
  static final String KEYS = "link|cursor|param|offset|page|in|url|more|done|total|at-most";
  private static final Pattern NEXT_LINK =
      Pattern.compile(
          "(?i)<([^>]*)>[^<]*?;\\s*rel\\s*=\\s*(?:\"(?:[^\"]*\\s)?)?next(?![\\w-])([^<]*)");

  private final Map<String, String> options;
  private final Api api;
  private final Api.Call first;
  private final boolean isForm;
  private final boolean assumesStart;
  private final long start;

  /** With {@code in: body}, the JSON body or the fields of the form. */
  private final ObjectNode fields = JsonNodeFactory.instance.objectNode();

  private URI url;
  private long position;
  private boolean continues;
  private boolean mayHaveEnded;

  Paging(TaskContext context, Api api, Api.Call first, URI url) throws IOException {
    options = context.map(HttpTask.PAGES);
    this.api = api;
    this.first = first;
    this.url = url;
    isForm = HttpTask.FORM.isIn(context.settings());
    if (isInBody() && isForm) {
      context.map(HttpTask.FORM).forEach(fields::put);
    } else if (isInBody()) {
      if (!(JsonBody.parse(HttpTask.JSON.jsonIn(context.settings())).root()
          instanceof ObjectNode json)) {
        throw new IOException("with \"in: body\", \"json\" must be an object");
      }
      fields.setAll(json);
    }
    String given = counter().isEmpty() ? "" : given(counter());
    assumesStart = has("page") && given.isEmpty();
    start = given.matches("\\d{1,18}") ? Long.parseLong(given) : assumesStart ? 1 : 0;
    position = start;
    if (assumesStart) {
      moveTo(start);
    }
  }

  static Optional<String> problem(Map<String, String> paging, boolean hasFields) {
    if (!paging.isEmpty()
        && Stream.of("link", "cursor", "offset", "page").filter(paging::containsKey).count() != 1) {
      return Optional.of("needs one of link, cursor, offset and page in \"pages\"");
    }
    if (!paging.getOrDefault("at-most", "1").matches("[1-9]\\d{0,8}")) {
      return Optional.of("needs a positive number for \"at-most\"");
    }
    if (paging.containsKey("more") && paging.containsKey("done")) {
      return Optional.of("takes only one of \"more\" and \"done\" in \"pages\"");
    }
    String place = paging.getOrDefault("in", "query");
    if (!place.equals("query")
        && !(place.equals("body") && hasFields && !paging.containsKey("link"))) {
      return Optional.of(
          "takes only \"in: body\" in \"pages\", with \"json\" or \"form\", and without \"link\"");
    }
    if (paging.containsKey("url") && !paging.containsKey("cursor")) {
      return Optional.of("takes \"url\" in \"pages\" only with \"cursor\"");
    }
    return Optional.of(
            "needs \"cursor\" and \"param\" together, as in pages: {cursor: FIELD, param: QUERY-PARAMETER}")
        .filter(_ -> paging.containsKey("cursor") != paging.containsKey("param"));
  }

  static Optional<String> nextLink(HttpResponse<?> response) {
    return response.headers().allValues("Link").stream()
        .flatMap(header -> NEXT_LINK.matcher(header).results())
        // Sentry always sends a link, and marks that of an empty page.
        .filter(link -> !link.group(2).contains("results=\"false\""))
        .map(link -> link.group(1))
        .findFirst();
  }

  String option(String name) {
    return options.getOrDefault(name, "");
  }

  boolean has(String name) {
    return !option(name).isEmpty();
  }

  boolean isNone() {
    return options.isEmpty();
  }

  boolean isInBody() {
    return option("in").equals("body");
  }

  /** The name of the page number or the offset; empty for other kinds of paging. */
  String counter() {
    return option("offset") + option("page");
  }

  /** The field with the next cursor or link, with any final question mark. */
  String field() {
    return (option("link").equals("header") || !header().isEmpty())
        ? ""
        : option("link") + option("cursor");
  }

  /** The header with the next cursor or link, other than {@code Link}; empty for none. */
  private String header() {
    String place = JsonBody.path(option("link") + option("cursor"));
    return place.startsWith("header:") ? place.substring("header:".length()) : "";
  }

  /** Whether the job has left it open if pages count from 0 or from 1. */
  boolean assumesStart() {
    return assumesStart;
  }

  /** Some services end with the cursor 0, and others start with it. Only its page can tell. */
  boolean mayHaveEnded() {
    return mayHaveEnded;
  }

  /** How many items precede the first page; empty if unknown. */
  Optional<Long> skipped() {
    return has("page") ? Optional.of(0L).filter(_ -> start <= 1) : Optional.of(start);
  }

  URI url() {
    return url;
  }

  Api.Call call() {
    if (!isInBody()) {
      return continues ? first.withBody("") : first;
    }
    Map<String, String> form = new TreeMap<>();
    fields.properties().forEach(each -> form.put(each.getKey(), each.getValue().asText()));
    return first.withBody(isForm ? Urls.encode(form) : fields.toString());
  }

  /** Equal for equal requests. */
  String request() {
    return url + " " + fields;
  }

  private String given(String name) {
    if (isInBody()) {
      JsonNode value = new JsonBody(fields, 0).at(name);
      return value.isNull() ? "" : value.asText();
    }
    Matcher given =
        Pattern.compile("(?:^|&)" + Pattern.quote(name) + "=([^&]*)")
            .matcher(String.valueOf(url.getQuery()));
    return given.find() ? given.group(1) : "";
  }

  void moveTo(long number) throws IOException {
    position = number;
    // A service that has taken the number as text gets the next one as text.
    boolean text = isInBody() && new JsonBody(fields, 0).at(counter()).isTextual();
    set(counter(), text ? TextNode.valueOf(Long.toString(number)) : LongNode.valueOf(number));
  }

  private void set(String name, JsonNode value) throws IOException {
    if (value.isContainerNode() && (!isInBody() || isForm)) {
      throw new IOException("the field " + Quoting.quote(field()) + " is not one value");
    }
    if (!isInBody()) {
      url = Urls.withQuery(url, Map.of(name, value.asText()));
      return;
    }
    List<String> path =
        (isForm || fields.has(name)) ? List.of(name) : List.of(name.split("\\.", -1));
    ObjectNode parent = fields;
    for (String step : path.subList(0, path.size() - 1)) {
      if (parent.hasNonNull(step) && !parent.get(step).isObject()) {
        throw new IOException(Quoting.quote(name) + " in \"pages\" must be a path of objects");
      }
      parent = parent.withObjectProperty(step);
    }
    parent.set(path.getLast(), value);
  }

  /**
   * Moves to the next page, and returns whether there is one.
   *
   * @param expected whether the service has said so
   */
  boolean advance(HttpResponse<?> response, JsonBody body, int count, boolean expected)
      throws IOException {
    if (!counter().isEmpty()) {
      // Only an empty page ends the list, because a service may return fewer items than asked.
      moveTo(position + (has("page") ? 1 : count));
      return count > 0 || (expected && has("page"));
    }
    JsonNode next =
        field().isEmpty()
            ? TextNode.valueOf(
                (header().isEmpty() ? nextLink(response) : response.headers().firstValue(header()))
                    .orElse(""))
            : body.at(JsonBody.path(field()));
    if (has("link") && JsonBody.isLinkList(next)) {
      next = TextNode.valueOf(JsonBody.nextLinkIn(next));
    }
    if (next.isContainerNode()
        ? next.isEmpty()
        : (next.isNull() || next.isBoolean() || next.asText().isEmpty())) {
      return false;
    }
    mayHaveEnded = !expected && next.asText().equals("0");
    if (mayHaveEnded && has("link")) {
      return false;
    }
    if (has("link")) {
      if (next.isContainerNode()) {
        throw new IOException("the field " + Quoting.quote(field()) + " is not one value");
      }
      url = Api.follow(response.uri(), next.asText());
      return true;
    }
    if (has("url") && !continues) {
      continues = true;
      url = api.resolve(option("url"));
      fields.removeAll();
    }
    set(option("param"), next);
    return true;
  }
}
