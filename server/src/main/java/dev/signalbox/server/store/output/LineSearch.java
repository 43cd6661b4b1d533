package dev.signalbox.server.store.output;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.text.Quoting;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Matches lines against a text or an RE2 expression. Used by one thread. */
public final class LineSearch {
  private static final int SEARCH_CHARS_MAX = 1_000;
  private static final int ESCAPE = 0x1b;

  /** The time per byte grows with the size of the compiled expression. */
  private static final long EXPANDED_SIZE_MAX = 4_000;

  private static final Pattern REPEAT = Pattern.compile("^\\{0*(\\d{1,4})(?:,0*(\\d{0,4}))?\\}");
  private static final String OPERATORS = "\\.+*?()|[]{}^$";

  /** The search text's UTF-8 bytes as Latin-1 characters, for the JDK's vectorised search. */
  private final String literal;

  private final byte[] prefix;
  private final boolean ignoreCase;
  private final boolean withoutReports;
  private final @Nullable Pattern expression;

  /** An invalid search throws {@link IllegalArgumentException} with a message for the user. */
  public LineSearch(ReadLogRequest request) {
    String search = request.getSearch();
    if (search.length() > SEARCH_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the search has %d characters; the limit is %d"
              .formatted(search.length(), SEARCH_CHARS_MAX));
    }
    prefix = request.getLinePrefixBytes().toByteArray();
    ignoreCase = request.getIgnoreCase();
    withoutReports = request.getWithoutReports();
    literal = fold(Slice.of(search.getBytes(StandardCharsets.UTF_8)));
    if (request.getRegex() && search.chars().anyMatch(c -> OPERATORS.indexOf(c) >= 0)) {
      expression = compile(search, ignoreCase);
    } else if (ignoreCase && literal.length() != search.length()) {
      expression = compile(Pattern.quote(search), true);
    } else {
      expression = null;
    }
  }

  private static Pattern compile(String search, boolean ignoreCase) {
    try {
      if (expandedSize(search) <= EXPANDED_SIZE_MAX) {
        return Pattern.compile(search, ignoreCase ? Pattern.CASE_INSENSITIVE : 0);
      }
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "the search %s is not a valid RE2 expression: %s"
              .formatted(Quoting.quote(search), e.getDescription()),
          e);
    }
    throw new IllegalArgumentException(
        "the search " + Quoting.quote(search) + " is too complex; use smaller repeat counts");
  }

  /**
   * An upper bound for the size of an expression with its repeats expanded. RE2/J expands them
   * without a limit, so nested ones would exhaust the heap. A repeat that may be nested multiplies
   * the size.
   */
  private static long expandedSize(String search) {
    long size = 0;
    for (int at = 0; at < search.length() && size <= EXPANDED_SIZE_MAX; at++) {
      size++;
      if (search.charAt(at) == '{') {
        com.google.re2j.Matcher repeat = REPEAT.matcher(search.substring(at));
        if (repeat.find()) {
          String most = repeat.group(2);
          int count = Integer.parseInt(most == null || most.isEmpty() ? repeat.group(1) : most);
          boolean mayNest = at > 0 && ")E}?*+".indexOf(search.charAt(at - 1)) >= 0;
          size = mayNest ? size * Math.max(1, count) : size + count;
        }
      }
    }
    return size;
  }

  boolean isEmpty() {
    return literal.isEmpty() && prefix.length == 0;
  }

  boolean isSlow() {
    return expression != null;
  }

  /** A fast check of many lines at once. False means that none of them matches. */
  boolean mayMatch(Slice lines) {
    return expression != null || contains(lines);
  }

  boolean matches(Slice line) {
    return line.length() >= prefix.length
        && Arrays.equals(
            line.bytes(), line.from(), line.from() + prefix.length, prefix, 0, prefix.length)
        && contains(line)
        && !(withoutReports && ChildTask.isInternal(line.text(StandardCharsets.UTF_8)));
  }

  private boolean contains(Slice stored) {
    if (literal.isEmpty()) {
      return true;
    }
    Slice line = withoutColours(stored);
    if (expression == null) {
      return fold(line).contains(literal);
    }
    // So that $ matches at the end of a line that ends with CRLF.
    boolean carriageReturn = line.length() > 0 && line.bytes()[line.to() - 1] == '\r';
    Slice text = carriageReturn ? line.range(line.from(), line.to() - 1) : line;
    return expression.matcher(text.text(StandardCharsets.UTF_8)).find();
  }

  /** Strips ANSI colour codes, so that a search matches the visible text. */
  private static Slice withoutColours(Slice lines) {
    String text = lines.text(StandardCharsets.ISO_8859_1);
    int code = text.indexOf(ESCAPE);
    if (code < 0) {
      return lines;
    }
    StringBuilder plain = new StringBuilder(text.length());
    int copied = 0;
    for (; code >= 0; code = text.indexOf(ESCAPE, code + 1)) {
      int end = code + 2;
      while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= ';') {
        end++;
      }
      // grep and GCC add "erase to the end of the line" to each colour.
      if (text.startsWith("[", code + 1)
          && (text.startsWith("m", end) || text.startsWith("K", end))) {
        plain.append(text, copied, code);
        copied = end + 1;
      }
    }
    return Slice.of(
        plain.append(text, copied, text.length()).toString().getBytes(StandardCharsets.ISO_8859_1));
  }

  private String fold(Slice text) {
    if (!ignoreCase) {
      return text.text(StandardCharsets.ISO_8859_1);
    }
    byte[] bytes = text.copy();
    for (int i = 0; i < bytes.length; i++) {
      // Branch-free lowercasing: the sign bit is set only for A to Z, which then get 32 added.
      bytes[i] = (byte) (bytes[i] | ((('A' - 1 - bytes[i]) & (bytes[i] - 'Z' - 1)) >> 31 & 32));
    }
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
