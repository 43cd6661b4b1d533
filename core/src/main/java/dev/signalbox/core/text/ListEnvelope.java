package dev.signalbox.core.text;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields around a list in a JSON document. With their usual names, a service reports an error
 * or further items.
 *
 * @param items the list's path, such as {@code data.orders}
 * @param fields the fields outside lists by their paths, in the document's order: a Boolean, a Long
 *     for a whole number, or else a String. Nulls and empty lists are left out, and any other list
 *     is {@link #LIST}. {@link #FIRST_ERROR} is included.
 */
public record ListEnvelope(String items, Map<String, Object> fields) {
  /** The only field inside a list that matters. */
  public static final String FIRST_ERROR = "errors.0.message";

  public static final Object LIST = List.of("...");

  private static final Pattern NEXT =
      names(
          "next(page|records)?(token|cursor|link|url|offset|uri)?|next\\.(after|link|href|cursor|offset)|continuationtoken|lastevaluatedkey\\..*");
  private static final Pattern MORE =
      names("has(more|next)(pages?|results)?|more(records)?|istruncated|exceededtransferlimit");
  private static final Pattern DONE = names("done|islast(page)?|endofstream");
  private static final Pattern ERROR_TEXT = names("err(or)?(message|msg|description|text)");
  private static final Pattern CUT = names("incomplete(results|search)|timedout");
  private static final Pattern TOTAL =
      Pattern.compile(
          "(.*\\.)?(total(count|size|results|items|entries|elements|records)?|nbhits|total\\.value|odata\\.count)|count");
  private static final Pattern PAGE_COUNT = names("totalpages|nbpages|pagecount|lastpage");

  private static Pattern names(String names) {
    return Pattern.compile("(.*\\.)?(" + names + ")");
  }

  private static boolean matches(Pattern names, String path) {
    String plain = path.toLowerCase(Locale.ROOT).replaceAll("[_@-]", "").replace(':', '.');
    return names.matcher(plain).matches();
  }

  public static boolean namesNextPage(String path) {
    return matches(NEXT, path);
  }

  public static boolean namesLastPage(String path) {
    return matches(DONE, path);
  }

  /** A GraphQL response can have other lists, whose fields do not count. */
  private Optional<String> find(Pattern names, Predicate<Object> value) {
    String parent = items.substring(0, items.lastIndexOf('.') + 1);
    String branch = items.substring(0, items.indexOf('.') + 1);
    return fields.keySet().stream()
        .filter(path -> path.startsWith(parent) || !path.startsWith(branch))
        .filter(path -> !path.startsWith("_shards."))
        .filter(path -> matches(names, path) && value.test(at(path)))
        .findFirst();
  }

  private Object at(String path) {
    return fields.getOrDefault(path, "");
  }

  private static boolean isPositive(Object value) {
    return value instanceof Long number && number > 0;
  }

  /** The forms of GraphQL, Elasticsearch and Slack, and vaguer ones in place of items. */
  public boolean reportsError(boolean hasItems) {
    boolean vague =
        fields.keySet().stream().anyMatch(path -> path.startsWith("error."))
            || !List.of("", "false", "0").contains(at("error").toString())
            || at("status").toString().matches("(?i)error|fail(ed|ure)?")
            || Stream.of("code", "status", "statusCode", "status_code")
                .anyMatch(name -> at(name).toString().matches("(?!404)[45]\\d\\d"))
            || at("success").toString().equals("false")
            || find(ERROR_TEXT, text -> !text.toString().matches("(?i)|ok|success|none|no errors?"))
                .isPresent();
    return (vague && !hasItems)
        || fields.containsKey(FIRST_ERROR)
        || at("errors").equals(true)
        || at("ok").equals(false);
  }

  /** The problem, if a field says that the service has left items out of this page. */
  public Optional<String> incomplete() {
    return find(CUT, Boolean.TRUE::equals)
        .or(() -> Optional.of("_shards.failed").filter(path -> isPositive(at(path))))
        .map(path -> "a page is incomplete, as its field " + Quoting.quote(path) + " says");
  }

  /** The problem, if a page follows. The cursor of an empty page may only be for later polls. */
  public Optional<String> more(boolean hasItems) {
    Optional<String> more =
        find(MORE, Boolean.TRUE::equals).or(() -> find(DONE, Boolean.FALSE::equals));
    if (hasItems
        && find(MORE, Boolean.class::isInstance).isEmpty()
        && find(DONE, Boolean.class::isInstance).isEmpty()) {
      // Airtable's offset is a cursor.
      boolean byOffset = at("offset") instanceof String text && !text.matches("\\d*");
      more =
          find(
                  NEXT,
                  value -> isPositive(value) || (value instanceof String text && !text.isEmpty()))
              .or(() -> Optional.of("offset").filter(_ -> byOffset));
    }
    return more.map(
        path -> "the list has more items, as the field " + Quoting.quote(path) + " says");
  }

  /** Whether a flag says that no page follows. */
  public boolean isLast() {
    return find(MORE, Boolean.FALSE::equals).or(() -> find(DONE, Boolean.TRUE::equals)).isPresent();
  }

  /** The number of items on all pages. */
  public Optional<Long> total() {
    return find(TOTAL, Long.class::isInstance)
        // The total of one resource, such as an invoice, is an amount.
        .filter(path -> !(path.equals("total") && fields.containsKey("id")))
        .map(path -> (Long) at(path));
  }

  public Optional<Long> pageCount() {
    return find(PAGE_COUNT, Long.class::isInstance).map(path -> (Long) at(path));
  }
}
