package dev.signalbox.sql.split;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A token as written, and its offset in the statement. Blanks and comments are not tokens. */
public record SqlToken(Type type, String text, int offset) {
  public enum Type {
    WORD,
    /** A quoted identifier. */
    NAME,
    STRING,
    NUMBER,
    /** One character of punctuation. */
    SIGN,
    /** The opener or closer of a MySQL executable comment. */
    CODE_COMMENT
  }

  /** The token's text, upper-cased if it is an unquoted word. */
  public String upper() {
    return type == Type.WORD ? text.toUpperCase(Locale.ROOT) : text;
  }

  public static List<SqlToken> of(String statement, Dialect dialect) {
    return first(statement, dialect, Integer.MAX_VALUE);
  }

  public static List<SqlToken> first(String statement, Dialect dialect, int count) {
    Words words = new Words(statement, dialect);
    List<SqlToken> tokens = new ArrayList<>();
    int at = 0;
    while (at < statement.length() && tokens.size() < count) {
      int end = words.lexer().skipBlank(at);
      if (end == at) {
        end = words.lexer().tokenEnd(at);
        tokens.add(new SqlToken(type(words, at, end, dialect), statement.substring(at, end), at));
      }
      at = end;
    }
    return tokens;
  }

  private static Type type(Words words, int start, int end, Dialect dialect) {
    if (words.isCodeComment(start)) {
      return Type.CODE_COMMENT;
    }
    char first = words.program().charAt(start);
    char last = words.program().charAt(end - 1);
    if (Lexer.isDigit(first)) {
      return Type.NUMBER;
    }
    if (Lexer.isWordStart(first)) {
      return last == '\'' || last == '"' ? Type.STRING : Type.WORD;
    }
    if (first == '\'' || (end - start > 1 && first == '$')) {
      return Type.STRING;
    }
    if (first == '"') {
      return dialect.doubleQuotesAreStrings() ? Type.STRING : Type.NAME;
    }
    return end - start > 1 ? Type.NAME : Type.SIGN;
  }
}
