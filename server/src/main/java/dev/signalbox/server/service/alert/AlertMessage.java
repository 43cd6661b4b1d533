package dev.signalbox.server.service.alert;

import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One message, in the forms that receivers take.
 *
 * @param id the same each time that it is sent
 * @param subject one line
 * @param texts for people: the full text, then ever shorter versions of it
 * @param document for programs
 */
record AlertMessage(
    String id, String subject, Supplier<Stream<String>> texts, Map<String, Object> document) {
  String text() {
    return text(text -> true);
  }

  /** The longest version that fits. The shortest has only counts, and fits every receiver. */
  String text(Predicate<String> fits) {
    return texts.get().filter(fits).findFirst().orElseThrow();
  }
}
