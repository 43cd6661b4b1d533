package dev.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.text.Quoting;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the usual fields with which a service says that a list has more items than were read. */
final class Leftovers {
  private static final Pattern NEXT =
      names(
          "next(page|records)?(token|cursor|link|url|offset|uri)?|next\\.(after|link|href|cursor|offset)");
  private static final Pattern MORE = names("has(more|next)(pages?|results)?|more|istruncated");
  private static final Pattern DONE = names("done|islast(page)?");
  private static final Pattern CUT = names("incomplete(results|search)|timedout");
  private static final Pattern TOTAL =
      Pattern.compile(
          "(.*\\.)?(total(count|size|results|items|entries|elements|records)?|nbhits|total\\.value|odata\\.count)|count");
  private static final Pattern PAGE_COUNT = names("totalpages|nbpages|pagecount|lastpage");
  private static final List<String> TOTAL_HEADERS =
      List.of("X-Total-Count", "X-Total", "X-WP-Total");

  private final String items;
  private final String totalField;
  private Optional<Long> firstTotal = Optional.empty();
  private Optional<Long> lastTotal = Optional.empty();
  private Optional<Long> pageCount = Optional.empty();
  private Optional<String> problem = Optional.empty();

  /** {@code totalField} is a path, {@code none}, or empty for the usual names. */
  Leftovers(String items, String totalField) {
    this.items = items;
    this.totalField = totalField;
  }

  private static Pattern names(String names) {
    return Pattern.compile("(.*\\.)?(" + names + ")");
  }

  private static boolean matches(Pattern names, String path) {
    return names.matcher(path.toLowerCase(Locale.ROOT).replaceAll("[_@-]", "")).matches();
  }

  static boolean namesNextPage(String path) {
    return matches(NEXT, path);
  }

  /** A GraphQL response can have other lists, whose fields do not count. */
  private Optional<String> find(JsonBody body, Pattern names, Predicate<JsonNode> value) {
    String parent = items.substring(0, items.lastIndexOf('.') + 1);
    String branch = items.substring(0, items.indexOf('.') + 1);
    return body.paths()
        .filter(path -> path.startsWith(parent) || !path.startsWith(branch))
        .filter(path -> !path.startsWith("_shards."))
        .filter(path -> matches(names, path) && value.test(body.at(path)))
        .findFirst();
  }

  void add(HttpResponse<?> response, JsonBody body, boolean hasTotal) throws IOException {
    problem =
        problem.or(
            () ->
                find(body, CUT, JsonNode::booleanValue)
                    .or(
                        () ->
                            Optional.of("_shards.failed")
                                .filter(path -> body.at(path).longValue() > 0))
                    .map(
                        path ->
                            "a page is incomplete, as its field " + Quoting.quote(path) + " says"));
    if (hasTotal && !totalField.equals("none")) {
      pageCount =
          find(body, PAGE_COUNT, JsonNode::isIntegralNumber).map(path -> body.at(path).longValue());
      lastTotal = total(response, body);
      firstTotal = firstTotal.or(() -> lastTotal);
    }
  }

  private Optional<Long> total(HttpResponse<?> response, JsonBody body) throws IOException {
    Stream<String> texts =
        totalField.isEmpty()
            ? Stream.concat(
                find(body, TOTAL, JsonNode::isIntegralNumber)
                    // The total of one resource, such as an invoice, is an amount.
                    .filter(path -> !(path.equals("total") && body.root().has("id")))
                    .map(path -> body.at(path).asText())
                    .stream(),
                TOTAL_HEADERS.stream()
                    .flatMap(name -> response.headers().firstValue(name).stream()))
            : Stream.of(body.at(JsonBody.path(totalField)).asText());
    Optional<Long> total =
        texts.filter(text -> text.matches("\\d{1,18}")).map(Long::valueOf).findFirst();
    if (total.isEmpty()
        && firstTotal.isEmpty()
        && !totalField.isEmpty()
        && !JsonBody.isOptional(totalField)) {
      throw body.lacks(totalField);
    }
    return total;
  }

  /** {@code hasItems} is false for an empty page, on which a cursor may only be for later polls. */
  void endAt(JsonBody body, boolean hasItems) {
    Optional<String> more =
        find(body, MORE, JsonNode::booleanValue)
            .or(() -> find(body, DONE, value -> value.isBoolean() && !value.booleanValue()));
    if (more.isEmpty()
        && hasItems
        && find(body, MORE, JsonNode::isBoolean)
            .or(() -> find(body, DONE, JsonNode::isBoolean))
            .isEmpty()) {
      more =
          find(
                  body,
                  NEXT,
                  value -> value.isTextual() ? !value.asText().isEmpty() : value.longValue() > 0)
              // Airtable's offset is a cursor.
              .or(
                  () ->
                      Optional.of("offset")
                          .filter(
                              path ->
                                  body.at(path).isTextual()
                                      && !body.at(path).asText().matches("\\d*")));
    }
    problem =
        problem.isPresent()
            ? problem
            : more.map(
                path -> "the list has more items, as the field " + Quoting.quote(path) + " says");
  }

  /** Whether the page has one of the usual fields, and it says that no page follows. */
  boolean isLast(JsonBody body) {
    return find(body, MORE, value -> value.isBoolean() && !value.booleanValue())
        .or(() -> find(body, DONE, JsonNode::booleanValue))
        .or(() -> find(body, NEXT, JsonNode::isNull))
        .isPresent();
  }

  /** The field that has ended the list may mean the opposite, such as {@code isLast}. */
  void endBy(JsonBody body, String field) {
    if (matches(DONE, field)) {
      endAt(body, false);
    }
  }

  Optional<Long> pageCount() {
    return pageCount;
  }

  /** A number below the items read is no total: it may count a page's items, or those left. */
  boolean hasTotalOf(long reached) {
    return firstTotal.filter(total -> total >= reached).isPresent();
  }

  boolean hasShrunk(long reached) {
    return hasTotalOf(reached + 1)
        && lastTotal.filter(last -> last < firstTotal.orElse(0L)).isPresent();
  }

  private boolean hasTotal() {
    return firstTotal.isPresent();
  }

  /** Items may be added or removed while the pages are read, so the smaller total counts. */
  private long total() {
    return Math.min(firstTotal.orElse(0L), lastTotal.or(() -> firstTotal).orElse(0L));
  }

  boolean isReached(long count) {
    return hasTotal() && count >= total();
  }

  /** {@code reached} is empty if the list was not read from a known position. */
  Optional<String> problem(Optional<Long> reached, int pages) {
    return problem
        .or(
            () ->
                pageCount
                    .filter(count -> pages < count && reached.filter(this::isReached).isEmpty())
                    .map(
                        count ->
                            "the service has %d pages, but %d were read".formatted(count, pages)))
        .or(
            () ->
                reached
                    .filter(count -> count < total())
                    .map(
                        count ->
                            "the service gives a total of %d items, but %d were read"
                                .formatted(total(), count)));
  }
}
