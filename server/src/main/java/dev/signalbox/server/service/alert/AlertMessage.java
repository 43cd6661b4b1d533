package dev.signalbox.server.service.alert;

import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One alert message, in each format that receivers accept.
 *
 * @param id unchanged when the message is resent
 * @param subject one line
 * @param texts the full human-readable text, then increasingly shorter versions
 * @param document the machine-readable form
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
