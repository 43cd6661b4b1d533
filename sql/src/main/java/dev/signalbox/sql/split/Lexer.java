package dev.signalbox.sql.split;

import dev.signalbox.sql.split.Dialect.Feature;

/**
 * Finds the ends of whitespace, comments, words and quoted text. The caller tracks the position;
 * the lexer records any construct that is never closed.
 */
final class Lexer {
  private final String program;
  private final int length;
  private final Dialect dialect;

  private boolean codeComment;
  private boolean backslashes;
  private int openAt = -1;
  private String open = "";

  Lexer(String program, Dialect dialect) {
    this.program = program;
    this.length = program.length();
    this.dialect = dialect;
  }

  /** The offset of the unclosed construct, or a negative number if there is none. */
  int openAt() {
    return openAt;
  }

  /** Describes the unclosed construct at {@link #openAt}, for error messages. */
  String open() {
    return open;
  }

  /** Enables backslash escapes in all strings until the statement ends, in any dialect. */
  void extended() {
    backslashes = true;
  }

  void endStatement() {
    backslashes = false;
    codeComment = false;
  }

  /** Skips whitespace or one comment. Returns {@code at} if neither starts there. */
  int skipBlank(int at) {
    char c = program.charAt(at);
    if (isBlank(c)) {
      int end = at + 1;
      while (end < length && isBlank(program.charAt(end))) {
        end++;
      }
      return end;
    }
    if (lineComment(c, at)) {
      return lineEnd(at);
    }
    return c == '/' && follows(at + 1, '*') && !codeCommentStarts(at) ? commentEnd(at) : at;
  }

  /** Returns the end of the token at {@code at}, which must not be whitespace or a comment. */
  int tokenEnd(int at) {
    char c = program.charAt(at);
    if (isWordStart(c)) {
      return wordEnd(at);
    }
    if (isDigit(c)) {
      return numberEnd(at);
    }
    if (dialect.has(Feature.TRIPLE_QUOTES)
        && (c == '\'' || c == '"')
        && follows(at + 1, c)
        && follows(at + 2, c)) {
      return tripleQuoteEnd(at);
    }
    return switch (c) {
      case '\'' -> quoteEnd(at, '\'', backslashes || dialect.has(Feature.BACKSLASH_STRINGS));
      case '"' -> quoteEnd(at, '"', backslashes || dialect.doubleQuotesAreStrings());
      case '`' ->
          dialect.has(Feature.BACKTICK_NAMES)
              ? quoteEnd(at, '`', dialect.has(Feature.BACKSLASH_NAMES))
              : at + 1;
      case '[' -> dialect.has(Feature.BRACKET_NAMES) ? bracketEnd(at) : at + 1;
      case '$' -> dollarEnd(at);
      case '/' -> follows(at + 1, '*') ? codeCommentStart(at) : at + 1;
      case '*' -> codeComment && follows(at + 1, '/') ? codeCommentEnd(at) : at + 1;
      default -> at + 1;
    };
  }

  private boolean lineComment(char c, int at) {
    return switch (c) {
      case '-' ->
          follows(at + 1, '-')
              && (!dialect.has(Feature.DASHES_NEED_SPACE)
                  || at + 2 >= length
                  || program.charAt(at + 2) <= ' ');
      case '/' -> follows(at + 1, '/') && dialect.has(Feature.SLASH_COMMENTS) && !isUrl(at);
      case '#' ->
          dialect.has(Feature.HASH_COMMENTS)
              || (dialect.has(Feature.HASH_SPACE_COMMENTS)
                  && (follows(at + 1, ' ') || follows(at + 1, '!')));
      default -> false;
    };
  }

  /** Detects a URL such as {@code file:///tmp/x}, which Snowflake accepts without quotes. */
  private boolean isUrl(int at) {
    int before = at > 0 && program.charAt(at - 1) == '/' ? at - 2 : at - 1;
    return dialect == Dialect.SNOWFLAKE && before >= 0 && program.charAt(before) == ':';
  }

  private int lineEnd(int at) {
    boolean carriageReturn = dialect.has(Feature.CR_ENDS_COMMENT);
    for (int i = at; i < length; i++) {
      char c = program.charAt(i);
      if (c == '\n' || (c == '\r' && carriageReturn)) {
        return i + 1;
      }
    }
    return length;
  }

  /** Detects an executable comment: {@code /*!} in MySQL, or {@code /*M!} in MariaDB. */
  private boolean codeCommentStarts(int at) {
    return dialect.has(Feature.CODE_COMMENTS)
        && (follows(at + 2, '!') || (follows(at + 2, 'M') && follows(at + 3, '!')));
  }

  /** Skips the comment's opener and optional version, which is not the statement's first word. */
  private int codeCommentStart(int at) {
    codeComment = true;
    int end = program.indexOf('!', at) + 1;
    while (end < length && isDigit(program.charAt(end))) {
      end++;
    }
    return end;
  }

  private int codeCommentEnd(int at) {
    codeComment = false;
    return at + 2;
  }

  private int commentEnd(int at) {
    boolean nests = dialect.has(Feature.NESTED_COMMENTS);
    int depth = 1;
    int i = at + 2;
    while (i < length - 1) {
      char c = program.charAt(i);
      if (c == '*' && program.charAt(i + 1) == '/') {
        i += 2;
        if (--depth == 0) {
          return i;
        }
      } else if (nests && c == '/' && program.charAt(i + 1) == '*') {
        depth++;
        i += 2;
      } else {
        i++;
      }
    }
    return dialect.has(Feature.OPEN_COMMENT_ENDS) ? length : unclosed(at, "comment (/*)");
  }

  private int wordEnd(int at) {
    int end = at + 1;
    while (end < length && isWordPart(program.charAt(end))) {
      end++;
    }
    if (dialect == Dialect.SNOWFLAKE && program.regionMatches(true, at, "file://", 0, 7)) {
      // Snowflake's PUT takes an unquoted file URL. Consume it as one token, so that a wildcard
      // path is not mistaken for the start of a comment.
      while (end < length && !isBlank(program.charAt(end)) && !follows(end, ';')) {
        end++;
      }
      return end;
    }
    if (!follows(end, '\'') && !follows(end, '"')) {
      return end;
    }
    char prefix = (char) (program.charAt(end - 1) | 0x20);
    if (end - at == 1 && prefix == 'e' && dialect.has(Feature.ESCAPE_STRINGS)) {
      return follows(end, '\'') ? escapeStringEnd(end) : end;
    }
    if (end - at == 1 && prefix == 'r' && dialect.has(Feature.RAW_STRINGS)) {
      return quoteEnd(end, program.charAt(end), false);
    }
    boolean quoteOperator =
        prefix == 'q'
            && (end - at == 1 || (end - at == 2 && (program.charAt(at) | 0x20) == 'n'))
            && dialect.has(Feature.QUOTE_OPERATOR)
            && follows(end, '\'');
    return quoteOperator ? quoteOperatorEnd(end) : end;
  }

  /** Includes exponent and radix letters, so that a number's E cannot start an E'…' string. */
  private int numberEnd(int at) {
    int end = at + 1;
    while (end < length && isWordPart(program.charAt(end)) && program.charAt(end) != '$') {
      end++;
    }
    return end;
  }

  private int quoteEnd(int at, char quote, boolean backslash) {
    int i = at + 1;
    while (i < length) {
      char c = program.charAt(i);
      if (c == '\\' && backslash) {
        i += 2;
      } else if (c != quote) {
        i++;
      } else if (follows(i + 1, quote)) {
        i += 2;
      } else {
        return i + 1;
      }
    }
    return unclosed(at, "quote (" + quote + ")");
  }

  /** A quote after a backslash never ends the string, even in BigQuery's raw strings. */
  private int tripleQuoteEnd(int at) {
    String quotes = program.substring(at, at + 3);
    for (int i = at + 3; i < length; i += follows(i, '\\') ? 2 : 1) {
      if (program.startsWith(quotes, i)) {
        return i + 3;
      }
    }
    return unclosed(at, "quote (" + quotes + ")");
  }

  /** Finds the end of an E'…' string. Escapes also apply in its continuation on a later line. */
  private int escapeStringEnd(int at) {
    int end = quoteEnd(at, '\'', true);
    while (end < length) {
      int next = end;
      boolean newline = false;
      while (next < length && program.charAt(next) <= ' ') {
        newline |= program.charAt(next) == '\n' || program.charAt(next) == '\r';
        next++;
      }
      if (!newline || !follows(next, '\'')) {
        return end;
      }
      end = quoteEnd(next, '\'', true);
    }
    return end;
  }

  private int quoteOperatorEnd(int quote) {
    if (quote + 1 >= length) {
      return unclosed(quote, "quote (q')");
    }
    char opening = program.charAt(quote + 1);
    char closing =
        switch (opening) {
          case '[' -> ']';
          case '(' -> ')';
          case '{' -> '}';
          case '<' -> '>';
          default -> opening;
        };
    int found = program.indexOf(closing + "'", quote + 2);
    return found < 0 ? unclosed(quote, "quote (q'" + opening + ")") : found + 2;
  }

  private int bracketEnd(int at) {
    int end = program.indexOf(']', at + 1) + 1;
    // Skip the ]] escape. SQLite lacks it, but there ]] is a syntax error anyway.
    while (end > 0 && follows(end, ']')) {
      end = program.indexOf(']', end + 1) + 1;
    }
    return end > 0 ? end : unclosed(at, "bracket ([)");
  }

  private int dollarEnd(int at) {
    if (dialect.has(Feature.BARE_DOLLAR_QUOTES)) {
      return follows(at + 1, '$') ? dollarQuoteEnd(at, at + 1) : at + 1;
    }
    if (!dialect.has(Feature.DOLLAR_QUOTES)) {
      return at + 1;
    }
    int i = at + 1;
    while (i < length && program.charAt(i) != '$' && isWordPart(program.charAt(i))) {
      i++;
    }
    boolean tag = follows(i, '$') && (i == at + 1 || isWordStart(program.charAt(at + 1)));
    return tag ? dollarQuoteEnd(at, i) : at + 1;
  }

  private int dollarQuoteEnd(int at, int tagEnd) {
    String tag = program.substring(at, tagEnd + 1);
    int found = program.indexOf(tag, tagEnd + 1);
    String shown = tag.length() > 20 ? tag.substring(0, 20) + "…" : tag;
    return found < 0 ? unclosed(at, "dollar quote (" + shown + ")") : found + tag.length();
  }

  private int unclosed(int at, String what) {
    openAt = at;
    open = what;
    return length;
  }

  private boolean follows(int at, char c) {
    return at < length && program.charAt(at) == c;
  }

  static boolean isBlank(char c) {
    return c <= ' ' || c == '\uFEFF' || (c >= 0x80 && Character.isSpaceChar(c));
  }

  static boolean isWordStart(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || c == '_'
        || (c >= 0x80 && !isBlank(c));
  }

  static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(char c) {
    return isWordStart(c) || isDigit(c) || c == '$';
  }
}
