package dev.signalbox.sql.split;

import java.util.Arrays;
import java.util.Optional;

/**
 * The clause, such as TO TRAIN or SHOW TRAIN, that makes a statement an extended one.
 *
 * @param place the position of its first word in the program
 */
public record ExtendedSql(Verb verb, TextPosition place) {
  public enum Verb {
    TRAIN,
    PREDICT,
    EXPLAIN,
    EVALUATE,
    RUN,
    MAXIMIZE,
    MINIMIZE,
    SHOW_TRAIN;

    /** Parses the word that follows TO. */
    static Optional<Verb> of(String word) {
      return Arrays.stream(values())
          .filter(verb -> verb != SHOW_TRAIN && verb.name().equals(word))
          .findFirst();
    }

    /** The verb as written in SQL. */
    public String phrase() {
      return this == SHOW_TRAIN ? "SHOW TRAIN" : "TO " + name();
    }
  }

  /** Finds the statement's TO TRAIN, TO PREDICT or similar clause, if it has one. */
  public static Optional<ExtendedSql> find(String program, Statement statement, Dialect dialect) {
    if (statement.kind() != Statement.Kind.EXTENDED) {
      return Optional.empty();
    }
    Words words = new Words(program, dialect);
    KindGuess guess = new KindGuess();
    int at = statement.body().startOffset();
    while (at < statement.body().endOffset() && guess.extended().isEmpty()) {
      int end = words.lexer().skipBlank(at);
      if (end == at) {
        end = words.lexer().tokenEnd(at);
        if (!words.isCodeComment(at)) {
          guess.token(words.word(at, end), at);
        }
      }
      at = end;
    }
    return guess
        .extended()
        .map(f -> new ExtendedSql(f.verb(), TextPosition.of(program, f.offset())));
  }
}
