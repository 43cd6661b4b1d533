package dev.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.spi.net.CallFailure;
import dev.signalbox.spi.task.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads all pages of a list once, and checks that it has ended where the service says. */
final class Pages {
  static final int READS_MAX = 4;
  static final String SHIFTED = "the list has changed while its pages were read";
  private static final int PAGES_MAX = 10_000;

  /** The service may have moved its own position past a page that has not arrived. */
  static final class PositionLost extends IOException {
    private static final long serialVersionUID = 1;

    PositionLost(String message) {
      super(message, new CallFailure.Unavailable(message));
    }
  }

  private record Page(HttpResponse<?> response, JsonBody body, boolean repeated) {}

  private final TaskContext context;
  private final Api api;
  private final Responses responses;
  private final Paging paging;
  private final String items;
  private final Leftovers leftovers;

  /** Hashes of the requests, and of the pages' lists. */
  private final Set<String> seen = new HashSet<>();

  private @Nullable JsonBody first;
  private @Nullable JsonBody last;
  private @Nullable JsonBody lastFilled;
  private boolean promisesMore;
  private boolean endsAtNotFound;
  private int longest;
  private boolean isShort;
  private int pages;

  Pages(TaskContext context, Api api, Responses responses, Paging paging) {
    this.context = context;
    this.api = api;
    this.responses = responses;
    this.paging = paging;
    items = context.text(HttpTask.ITEMS).orElse("");
    leftovers = new Leftovers(JsonBody.dotted(JsonBody.path(items)), paging.option("total"));
  }

  int pages() {
    return pages;
  }

  /**
   * The page that has the field of an output. The list starts on the first page, and ends on the
   * last one with items. Other fields, such as a token for the next poll, are on the last page.
   */
  JsonBody withField(String path) {
    String index = indexIn(path, items).orElse("");
    return Objects.requireNonNull(
        index.isEmpty() ? last : index.startsWith("-") ? lastFilled : first);
  }

  /** The index with which the path reads the list: absent if it does not, and "" for all items. */
  static Optional<String> indexIn(String path, String items) {
    String list = JsonBody.dotted(JsonBody.path(items));
    String field = JsonBody.dotted(JsonBody.path(path)) + ".";
    String prefix = list.isEmpty() ? "" : list + ".";
    return field.startsWith(prefix)
        ? Optional.of(field.substring(prefix.length()).split("\\.", 2)[0])
        : Optional.empty();
  }

  void readInto(ItemFile file) throws IOException {
    for (boolean more = true; more; ) {
      try {
        more = readPage(file);
      } catch (PositionLost e) {
        throw e;
      } catch (IOException e) {
        throw CallFailure.of("page " + pages, e);
      }
    }
  }

  /** Whether the list has shifted, and may be read again. */
  boolean isWorthRepeating(ItemFile file) {
    return hasShifted(file) && paging.call().reading(paging.isInBody()).isSafe();
  }

  private Optional<Long> reached(ItemFile file) {
    return paging.skipped().map(skipped -> skipped + file.distinct());
  }

  /** Fails or warns unless the items that were read are the whole list. */
  void check(ItemFile file) throws IOException {
    if (context.flag(HttpTask.PARTIAL)) {
      return;
    }
    Optional<Long> reached = reached(file);
    if (hasShifted(file)) {
      context.note(
          WarningCode.HTTP_MORE_PAGES.prefix()
              + SHIFTED
              + ", or its pages overlap, so items may be missing or doubled; page by a cursor, sort by id, or name the fields that identify an item in \"key\".");
      return;
    }
    if (endsAtNotFound && !showsEnd(reached)) {
      throw new IOException(
          "page %d returned 404, which may be a gateway's; if the service ends its lists so, set \"allow-status: 404\""
              .formatted(pages + 1));
    }
    Optional<String> problem =
        leftovers.problem(reached, paging.skipped().isPresent() ? pages : Integer.MAX_VALUE);
    (problem.isEmpty() && !leftovers.hasTotalOf(file.distinct()) ? pageZero() : problem)
        .ifPresent(
            text ->
                context.note(
                    WarningCode.HTTP_MORE_PAGES.prefix()
                        + text
                        + (paging.assumesStart()
                            ? "; if pages count from 0, set %s to 0 in the request, and otherwise to 1."
                                .formatted(paging.counter())
                            : "; check \"pages\", or set \"partial: true\".")));
  }

  /** Whether the pages themselves show that the last of them ends the list. */
  private boolean showsEnd(Optional<Long> reached) {
    return isShort
        || reached.filter(leftovers::isReached).isPresent()
        || leftovers.pageCount().filter(count -> pages >= count).isPresent()
        || leftovers.isLast(Objects.requireNonNull(last));
  }

  /**
   * Whether an item may have moved to a page that was already read. A new item only moves the
   * others forward, so the total is still reached.
   */
  private boolean hasShifted(ItemFile file) {
    Optional<Long> reached = reached(file);
    return !paging.counter().isEmpty()
        && !context.flag(HttpTask.PARTIAL)
        && (leftovers.hasShrunk(reached.orElse(0L))
            || (file.hasRepeats() && reached.filter(leftovers::isReached).isEmpty())
            || file.hasDoubles());
  }

  /** Returns whether another page follows. */
  private boolean readPage(ItemFile file) throws IOException {
    pages++;
    Page page = fetch().orElse(null);
    if (page == null) {
      leftovers.endAt(Objects.requireNonNull(last), true);
      return false;
    }
    JsonBody body = page.body();
    JsonNode list = listOf(page);
    if (paging.mayHaveEnded() && startsLikeFirst(list)) {
      pages--;
      return false;
    }
    if (page.response().statusCode() == 202 && list.isEmpty()) {
      warnOfMore("the status 202 says that the list is not ready; poll in an earlier task");
    }
    isShort = list.size() < longest;
    longest = Math.max(longest, list.size());
    long limit = paging.has("at-most") ? Long.parseLong(paging.option("at-most")) : PAGES_MAX;
    // The empty page that ends a list does not count.
    if (pages > limit + (list.isEmpty() ? 1 : 0)) {
      throw new IOException("there are more pages than \"at-most\" in \"pages\" allows");
    }
    if (!list.isEmpty() && !seen.add(hash(list.toString()))) {
      // Some services answer any higher page number with their last page.
      if (paging.has("page")
          && leftovers.pageCount().filter(count -> count == pages - 1).isPresent()) {
        pages--;
        return false;
      }
      throw repeated();
    }
    last = body;
    first = pages == 1 ? body : first;
    lastFilled = (pages == 1 || !list.isEmpty()) ? body : lastFilled;
    leftovers.add(page.response(), body, pages == 1 || !list.isEmpty());
    file.addPage(list);
    return advance(page, list, file.count());
  }

  /** Moves to the page after this one, and returns whether there is one. */
  private boolean advance(Page page, JsonNode list, long total) throws IOException {
    String request = paging.request();
    JsonBody body = page.body();
    if (paging.has("done") && isTrue(body, "done")) {
      return false;
    }
    promisesMore = paging.has("done") || (paging.has("more") && isTrue(body, "more"));
    if (paging.has("more") && !promisesMore) {
      leftovers.endBy(body, JsonBody.dotted(JsonBody.path(paging.option("more"))));
      return false;
    }
    boolean expected =
        promisesMore
            || leftovers
                .pageCount()
                .filter(count -> pages < count && paging.skipped().isPresent())
                .isPresent();
    if (paging.isNone() || !paging.advance(page.response(), body, list.size(), expected)) {
      end(body, list.size(), total);
      return false;
    }
    seen.add(hash(request));
    boolean scrolls = paging.request().equals(request);
    if (scrolls && page.repeated()) {
      throw new PositionLost("the response for page " + pages + " was lost");
    }
    if (paging.mayHaveEnded() && seen.contains(hash(paging.request()))) {
      end(body, list.size(), total);
      return false;
    }
    if (!scrolls && seen.contains(hash(paging.request()))) {
      throw repeated();
    }
    // A scroll id never ends, and may change with each page.
    if (list.isEmpty() && scrolls && promisesMore) {
      warnOfMore("an empty page says that there is more, but has the same cursor");
      return false;
    }
    if (list.isEmpty() && (scrolls || (paging.has("url") && !promisesMore))) {
      leftovers.endAt(body, false);
      return false;
    }
    return true;
  }

  private void warnOfMore(String text) {
    if (!context.flag(HttpTask.PARTIAL)) {
      context.note(WarningCode.HTTP_MORE_PAGES.prefix() + text + ".");
    }
  }

  /** An item's other fields, such as a signed URL, may differ in each response. */
  private boolean startsLikeFirst(JsonNode list) {
    JsonNode item = Objects.requireNonNull(first).at(JsonBody.path(items)).path(0);
    return item.hasNonNull("id")
        ? item.path("id").equals(list.path(0).path("id"))
        : item.equals(list.path(0));
  }

  private static IOException repeated() {
    return new IOException("it repeats an earlier page; check the names in \"pages\"");
  }

  private static String hash(String text) {
    return Hashes.sha256Hex(text.getBytes(StandardCharsets.UTF_8));
  }

  private boolean isTrue(JsonBody body, String key) throws IOException {
    String path = JsonBody.path(paging.option(key));
    if (body.at(path).isMissingNode() && !JsonBody.isOptional(paging.option(key))) {
      throw body.lacks(path);
    }
    return body.at(path).asBoolean() || body.at(path).asText().matches("(?i)true|y(es)?|[1-9]\\d*");
  }

  /** Requests the current page until all of it arrives. Empty if its status ends the list. */
  private Optional<Page> fetch() throws IOException {
    // A first POST may start something. Any later one only asks for a page.
    boolean reads = pages > 1 || paging.isInBody();
    boolean hasState = pages > 1 && paging.has("url");
    int lost = api.lostResponses();
    for (int tries = 1; ; tries++) {
      Api.Call call = paging.call().reading(reads);
      HttpResponse<InputStream> response = api.send(call, paging.url());
      if (hasState && api.lostResponses() > lost) {
        response.body().close();
        throw new PositionLost("the response for page " + pages + " was lost");
      }
      int status = response.statusCode();
      boolean ends =
          responses.allows(status)
              || (status == 404 && !paging.counter().isEmpty())
              || (paging.mayHaveEnded() && List.of(400, 404, 422).contains(status));
      if (status / 100 != 2 && ends && pages > 1 && !promisesMore) {
        response.body().close();
        endsAtNotFound = !responses.allows(status) && !paging.mayHaveEnded();
        context
            .log()
            .println("Page " + pages-- + " has the status " + status + ", which ends the list.");
        return Optional.empty();
      }
      responses.requireSuccess(response);
      try {
        JsonBody body = JsonBody.read(response);
        if (body.root().path("errors").path(0).has("message")
            && call.isSafe()
            && tries < READS_MAX
            && api.awaitQuota(response)) {
          continue;
        }
        return Optional.of(new Page(response, body, tries > 1 || api.lostResponses() > lost));
      } catch (IOException e) {
        if (!CallFailure.isTemporary(e) || tries == READS_MAX || !call.isSafe()) {
          throw e;
        }
        if (hasState) {
          throw new PositionLost("page " + pages + " was cut off");
        }
        context.log().println("Requesting page " + pages + " again: " + CallFailure.reason(e));
      }
    }
  }

  private JsonNode listOf(Page page) throws IOException {
    JsonBody body = page.body();
    String path = JsonBody.path(items);
    JsonNode list = body.at(path);
    boolean absent = list.isMissingNode() || list.isNull();
    responses.checkError(body, absent, list.isEmpty());
    if (page.response().statusCode() == 204) {
      return JsonNodeFactory.instance.arrayNode();
    }
    if (body.root().isMissingNode()) {
      throw new CallFailure.Unavailable("the response is empty");
    }
    if (absent && JsonBody.isOptional(items)) {
      Optional<String> meant = body.listMeantBy(path);
      if (meant.isPresent()) {
        throw misspelled(path, meant.get());
      }
      if (first != null && isUnlike(body.root(), first.root())) {
        warnOfMore("the list has ended at a page that may be an error notice; " + body.shape());
      }
      return JsonNodeFactory.instance.arrayNode();
    }
    if (list.isMissingNode()) {
      throw new IOException(
          body.lacks(path).getMessage()
              + ". If the service omits an empty list, end \"items\" with ?");
    }
    if (!list.isArray()) {
      responses.show(body);
      throw new IOException(
          (pages > 1
                  ? "unlike the first page, it has no list; "
                  : "set \"items\" to the field of the response that has the list; ")
              + body.shape());
    }
    return list;
  }

  private static boolean isUnlike(JsonNode page, JsonNode other) {
    return !page.isEmpty() && page.propertyStream().noneMatch(each -> other.has(each.getKey()));
  }

  private static IOException misspelled(String path, String meant) {
    return new IOException(
        "the response has no field %s. Did you mean %s?"
            .formatted(Quoting.quote(path), Quoting.quote(meant)));
  }

  /** Checks a page that names no next one. */
  private void end(JsonBody body, int count, long total) throws IOException {
    if (promisesMore && paging.counter().isEmpty()) {
      throw new IOException("the response says that there is more, but has no next page");
    }
    String path = JsonBody.path(paging.field());
    if (pages == 1 && !path.isEmpty() && body.at(path).isMissingNode()) {
      // Many services omit the field on the last page, so its absence alone is no error.
      Optional<String> meant = body.meantBy(path);
      if (meant.isPresent()) {
        throw misspelled(path, meant.get());
      }
      if (count > 0 && !JsonBody.isOptional(paging.field()) && !leftovers.isReached(total)) {
        context.note(
            WarningCode.HTTP_MORE_PAGES.prefix()
                + "the first page has no field %s, so it counts as the only page; %s. If the service omits it there, end it with ?."
                    .formatted(Quoting.quote(path), body.shape()));
      }
    }
    leftovers.endAt(body, count > 0);
  }

  /** A service that counts from 1 answers page 0 with an error, no items, or those of page 1. */
  private Optional<String> pageZero() throws IOException {
    if (!paging.assumesStart() || !paging.call().reading(paging.isInBody()).isSafe()) {
      return Optional.empty();
    }
    paging.moveTo(0);
    try {
      HttpResponse<InputStream> response = api.send(paging.call(), paging.url());
      JsonNode list = JsonBody.read(response).at(JsonBody.path(items));
      return Optional.of("page 0 has items that were not read")
          .filter(_ -> response.statusCode() / 100 == 2 && list.isArray() && !list.isEmpty())
          .filter(_ -> !seen.contains(hash(list.toString())))
          .filter(_ -> !startsLikeFirst(list));
    } catch (IOException e) {
      context.log().println("The service has no page 0: " + CallFailure.reason(e));
      return Optional.empty();
    }
  }
}
