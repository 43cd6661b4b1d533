package dev.signalbox.sql.split;

import java.util.Locale;

/** Normalizes a program's tokens for keyword matching. */
record Words(String program, Lexer lexer) {
  /** No relevant keyword is longer, so longer tokens need not be upper-cased. */
  private static final int CHARS_MAX = 16;

  Words(String program, Dialect dialect) {
    this(program, new Lexer(program, dialect));
  }

  /** Returns an upper-case word or a punctuation character, or "" for any other token. */
  String word(int start, int end) {
    char c = program.charAt(start);
    if (Lexer.isWordStart(c)) {
      char last = program.charAt(end - 1);
      boolean string = last == '\'' || last == '"';
      return end - start > CHARS_MAX || string
          ? ""
          : program.substring(start, end).toUpperCase(Locale.ROOT);
    }
    return end - start == 1 && !Lexer.isDigit(c) ? String.valueOf(c) : "";
  }

  /** Whether a token opens or closes a MySQL executable comment. */
  boolean isCodeComment(int start) {
    return program.startsWith("/*", start) || program.startsWith("*/", start);
  }
}
