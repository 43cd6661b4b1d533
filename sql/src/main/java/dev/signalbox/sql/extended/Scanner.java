package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Text;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tokenizes the clauses from TO onwards on demand, since name syntax depends on context. */
final class Scanner {
  /** The punctuation within the name of a model, table, image or attribute. */
  static final String NAME = "_./:-@$";

  /** The punctuation within a name in a formula, where {@code -} and {@code /} are operators. */
  static final String VARIABLE = "_.$";

  private static final String NAME_QUOTES = "\"'`";
  private static final int SHOWN_CHARS_MAX = 60;
  private static final Pattern NUMBER =
      Pattern.compile("(?:\\d++(?:\\.\\d*+)?+|\\.\\d++)(?:[eE][-+]?+\\d++)?+");
  private static final Set<String> RESERVED =
      Set.of("TO", "WITH", "COLUMN", "LABEL", "USING", "INTO", "FOR", "CONSTRAINT", "CMD");

  private final String program;
  private final int end;
  private final boolean hashComments;
  private int at;

  /** The alternatives tried at the current position, which a syntax error lists as expected. */
  private final Set<String> expected = new LinkedHashSet<>();

  Scanner(String program, int start, int end, boolean hashComments) {
    this.program = program;
    this.end = end;
    this.hashComments = hashComments;
    moveTo(start);
  }

  int offset() {
    return at;
  }

  /** The current word, as it is written. */
  String word() {
    return program.substring(at, wordEnd(VARIABLE));
  }

  boolean acceptKeyword(String keyword) {
    expected.add(keyword);
    return acceptWord(keyword);
  }

  /** Like {@link #acceptKeyword}, but error messages do not mention the word. */
  boolean acceptWord(String word) {
    int wordEnd = wordEnd(VARIABLE);
    if (wordEnd - at != word.length() || !program.regionMatches(true, at, word, 0, word.length())) {
      return false;
    }
    moveTo(wordEnd);
    return true;
  }

  void keyword(String keyword) {
    if (!acceptKeyword(keyword)) {
      throw unexpected();
    }
  }

  boolean acceptSymbol(String symbol) {
    expected.add('"' + symbol + '"');
    return acceptOperator(symbol);
  }

  /** Like {@link #acceptSymbol}, but error messages do not mention the symbol. */
  boolean acceptOperator(String symbol) {
    if (!startsWith(symbol, at)) {
      return false;
    }
    moveTo(at + symbol.length());
    return true;
  }

  void symbol(String symbol) {
    if (!acceptSymbol(symbol)) {
      throw unexpected();
    }
  }

  void end() {
    if (at < end) {
      expected.add("the end of the statement");
      throw unexpected();
    }
  }

  /** A name, which may be quoted as a whole or part by part. */
  Name name(String what) {
    int start = at;
    StringBuilder text = new StringBuilder();
    while (true) {
      boolean quoted = isAtQuote();
      String part = namePart(what).text();
      text.append(part);
      if (quoted && acceptOperator(".")) {
        text.append('.');
      } else if (quoted || !part.endsWith(".") || !isAtQuote()) {
        return new Name(text.toString(), start);
      }
    }
  }

  private boolean isAtQuote() {
    return at < end && NAME_QUOTES.indexOf(program.charAt(at)) >= 0;
  }

  private Name namePart(String what) {
    Optional<Text> quoted = acceptQuoted(NAME_QUOTES);
    if (quoted.isPresent() && quoted.get().value().isEmpty()) {
      throw error("expected " + what + ", but found an empty name.", quoted.get().offset());
    }
    return quoted
        .map(text -> new Name(text.value(), text.offset()))
        .or(() -> acceptName(NAME))
        .orElseThrow(() -> unexpected(what));
  }

  Optional<Name> acceptName(String punctuation) {
    int wordEnd = wordEnd(punctuation);
    Name name = new Name(program.substring(at, wordEnd), at);
    if (wordEnd == at || isReserved(name.text())) {
      return Optional.empty();
    }
    moveTo(wordEnd);
    return Optional.of(name);
  }

  Optional<Numeral> acceptNumber() {
    Matcher number = NUMBER.matcher(program).region(at, end);
    if (!number.lookingAt()) {
      return Optional.empty();
    }
    Numeral numeral = new Numeral(Double.parseDouble(number.group()), at);
    if (Double.isInfinite(numeral.value())) {
      throw error("the number is too large.", at);
    }
    moveTo(number.end());
    return Optional.of(numeral);
  }

  /** A backslash escapes a quote or a backslash, and a quote can also be doubled. */
  Optional<Text> acceptQuoted(String quotes) {
    if (at == end || quotes.indexOf(program.charAt(at)) < 0) {
      return Optional.empty();
    }
    int start = at;
    char quote = program.charAt(start);
    StringBuilder value = new StringBuilder();
    for (int i = start + 1; i < end; i++) {
      char c = program.charAt(i);
      char next = i + 1 < end ? program.charAt(i + 1) : ' ';
      if ((c == '\\' && quote != '`' && "\\\"'".indexOf(next) >= 0)
          || (c == quote && next == quote)) {
        value.append(next);
        i++;
      } else if (c == quote) {
        moveTo(i + 1);
        return Optional.of(new Text(value.toString(), start));
      } else {
        value.append(c);
      }
    }
    throw error("the quote that begins here is not closed.", start);
  }

  ExtendedException unexpected(String what) {
    expected.clear();
    expected.add(what);
    return unexpected();
  }

  ExtendedException unexpected() {
    List<String> all = List.copyOf(expected);
    String others = String.join(", ", all.subList(0, all.size() - 1));
    String message = "expected " + (others.isEmpty() ? "" : others + " or ") + all.getLast();
    if (at == end) {
      return error(message + ", but the statement ends here.", at);
    }
    String found =
        program.substring(
            at, Math.max(wordEnd(NAME), Math.min(end, program.offsetByCodePoints(at, 1))));
    return error(message + ", but found " + quoted(found) + "." + advice(found), at);
  }

  private String advice(String found) {
    if (isReserved(found)) {
      return expected.size() == 1 && expected.iterator().next().startsWith("a ")
          ? " If that is a name, put it in backticks."
          : " Check the order of the clauses.";
    }
    if (found.toUpperCase(Locale.ROOT).matches("SELECT|SHOW|CREATE|INSERT|DROP")) {
      return " Is a semicolon missing before it?";
    }
    String hint =
        Nearest.hint(
            found.toUpperCase(Locale.ROOT),
            expected.stream().filter(word -> word.matches("[A-Z]+")).toList());
    return hint.isEmpty() && expected.contains("\",\"") ? " Is a comma missing before it?" : hint;
  }

  static ExtendedException error(String message, int offset) {
    return new ExtendedException(ErrorCode.SQL_EXTENDED_SYNTAX, message, offset);
  }

  /** Quotes and shortens a word for an error message. */
  static String quoted(String word) {
    boolean fits = word.codePointCount(0, word.length()) <= SHOWN_CHARS_MAX;
    return '"'
        + (fits ? word : word.substring(0, word.offsetByCodePoints(0, SHOWN_CHARS_MAX)) + "…")
        + '"';
  }

  private static boolean isReserved(String word) {
    return RESERVED.contains(word.toUpperCase(Locale.ROOT));
  }

  private int wordEnd(String punctuation) {
    int i = at;
    while (i < end && !startsWith("--", i) && !startsWith("/*", i)) {
      int c = program.codePointAt(i);
      if (!Character.isLetterOrDigit(c) && c != '_' && (i == at || punctuation.indexOf(c) < 0)) {
        break;
      }
      i = Math.min(end, i + Character.charCount(c));
    }
    return i;
  }

  private boolean startsWith(String text, int offset) {
    return offset + text.length() <= end && program.startsWith(text, offset);
  }

  /** Moves to the next token at or after the offset. */
  private void moveTo(int offset) {
    expected.clear();
    at = offset;
    while (at < end) {
      if (Character.isWhitespace(program.charAt(at))) {
        at++;
      } else if (startsWith("--", at) || (hashComments && startsWith("#", at))) {
        while (at < end && program.charAt(at) != '\n' && program.charAt(at) != '\r') {
          at++;
        }
      } else if (startsWith("/*", at)) {
        int close = program.indexOf("*/", at + 2, end);
        if (close < 0) {
          throw error("the comment that begins here is not closed.", at);
        }
        at = close + 2;
      } else {
        return;
      }
    }
  }
}
