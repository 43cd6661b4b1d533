package dev.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.signalbox.core.text.ListEnvelope;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects what a list's pages say about items that were not read. */
final class Leftovers {
  private static final List<String> TOTAL_HEADERS =
      List.of("X-Total-Count", "X-Total", "X-WP-Total", "Content-Range");

  /** What precedes the total in a {@code Content-Range} that does not count bytes. */
  private static final String ITEM_RANGE = "^(?!bytes)(\\w+ )?\\d+-\\d+/";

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

  void add(HttpResponse<?> response, JsonBody body, boolean hasTotal) throws IOException {
    ListEnvelope envelope = body.envelope(items);
    problem = problem.or(envelope::incomplete);
    if (hasTotal && !totalField.equals("none")) {
      pageCount = envelope.pageCount();
      lastTotal = total(response, body);
      firstTotal = firstTotal.or(() -> lastTotal);
    }
  }

  private Optional<Long> total(HttpResponse<?> response, JsonBody body) throws IOException {
    Stream<String> texts =
        totalField.isEmpty()
            ? Stream.concat(
                body.envelope(items).total().map(String::valueOf).stream(),
                TOTAL_HEADERS.stream()
                    .flatMap(name -> response.headers().firstValue(name).stream())
                    .map(text -> text.replaceFirst(ITEM_RANGE, "")))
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
    problem = problem.or(() -> body.envelope(items).more(hasItems));
  }

  /** Whether the page has one of the usual fields, and it says that no page follows. */
  boolean isLast(JsonBody body) {
    return body.envelope(items).isLast()
        || body.paths()
            .filter(ListEnvelope::namesNextPage)
            .map(body::at)
            .anyMatch(JsonNode::isNull);
  }

  /** The field that has ended the list may mean the opposite, such as {@code isLast}. */
  void endBy(JsonBody body, String field) {
    if (ListEnvelope.namesLastPage(field)) {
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
