package dev.signalbox.sql.split;

import dev.signalbox.sql.split.ExtendedSql.Verb;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Detects SQLFlow's extended syntax, such as TO TRAIN or SHOW TRAIN, outside parentheses. */
final class ExtendedWords {
  /** A found verb; the offset is that of its clause's first word. */
  record Found(Verb verb, int offset) {}

  private enum First {
    DATA,
    SHOW,
    TO,
    /** Statements where TO is ordinary SQL: {@code RENAME TO train}, {@code GRANT … TO run}. */
    OTHER
  }

  private First first = First.OTHER;
  private int firstAt;
  private int words;
  private int toAt = -1;
  private boolean train;
  private @Nullable Found found;

  void first(String word, int offset) {
    words = 1;
    firstAt = offset;
    first =
        switch (word) {
          case "SELECT", "WITH", "FROM", "VALUES", "TABLE" -> First.DATA;
          case "INSERT", "REPLACE", "UPDATE", "DELETE", "MERGE" -> First.DATA;
          case "SHOW" -> First.SHOW;
          case "TO" -> First.TO;
          default -> First.OTHER;
        };
    toAt = first == First.TO ? offset : -1;
  }

  void next(String word, int offset) {
    words++;
    if (found != null || first == First.OTHER) {
      return;
    }
    if (first == First.SHOW) {
      // Require the model's name: SHOW TRAIN alone may show a setting named "train".
      if (train && words == 3) {
        found = new Found(Verb.SHOW_TRAIN, firstAt);
      }
      train = words == 2 && word.equals("TRAIN");
      return;
    }
    if (toAt >= 0) {
      int to = toAt;
      Verb.of(word).ifPresent(v -> found = new Found(v, to));
    }
    toAt = word.equals("TO") ? offset : -1;
  }

  Optional<Found> found() {
    return Optional.ofNullable(found);
  }
}
