package dev.signalbox.sql.lineage;

import dev.signalbox.sql.split.SqlToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A statement's tokens, with qualified names merged. Positions may be out of range. */
final class Terms {
  /** A token read as an upper-case keyword and as a lower-case name; empty where invalid. */
  private record Term(String keyword, String name) {}

  private static final Term NONE = new Term("", "");
  private final List<Term> terms = new ArrayList<>();
  private final Map<Integer, Integer> closing = new HashMap<>();

  Terms(List<SqlToken> tokens) {
    Deque<Integer> open = new ArrayDeque<>();
    int at = 0;
    while (at < tokens.size()) {
      SqlToken first = tokens.get(at++);
      String keyword = first.upper();
      StringBuilder name = new StringBuilder(identifier(first));
      for (;
          !name.isEmpty() && at + 1 < tokens.size() && tokens.get(at).text().equals(".");
          at += 2) {
        String part = identifier(tokens.get(at + 1));
        name.append(part.isEmpty() ? "" : ".").append(part);
        keyword = "";
      }
      if (keyword.equals("(")) {
        open.push(terms.size());
      } else if (keyword.equals(")") && !open.isEmpty()) {
        closing.put(open.pop(), terms.size());
      }
      if (first.type() != SqlToken.Type.CODE_COMMENT) {
        terms.add(new Term(keyword, name.toString()));
      }
    }
  }

  private static String identifier(SqlToken token) {
    String text = token.text().toLowerCase(Locale.ROOT);
    boolean quoted = token.type() == SqlToken.Type.NAME || text.startsWith("\"");
    if (quoted && text.length() > 1) {
      return text.substring(1, text.length() - 1);
    }
    // A MySQL identifier may start with a digit.
    return (token.type() == SqlToken.Type.WORD
            || (token.type() == SqlToken.Type.NUMBER && text.contains("_")))
        ? text
        : "";
  }

  static Set<String> keywords(String words) {
    return Set.of(words.split(" ", -1));
  }

  int size() {
    return terms.size();
  }

  String keyword(int at) {
    return get(at).keyword();
  }

  String name(int at) {
    return get(at).name();
  }

  boolean is(int at, String... keywords) {
    return Arrays.asList(keywords).contains(keyword(at));
  }

  /** The first position from here on that has none of the keywords. */
  int skip(int from, Set<String> keywords) {
    int at = from;
    while (keywords.contains(keyword(at))) {
      at++;
    }
    return at;
  }

  /** The position after this term, or after the parentheses that it opens. */
  int next(int at) {
    return closing.getOrDefault(at, at) + 1;
  }

  /** The position of the first of the keywords at this nesting depth; {@link #size} if none. */
  int find(int from, String... keywords) {
    for (int at = from; at < size() && !is(at, ")"); at = next(at)) {
      if (is(at, keywords)) {
        return at;
      }
    }
    return size();
  }

  List<String> names(int from) {
    List<String> names = new ArrayList<>(List.of(name(from)));
    for (int at = from + 1; is(at, ","); at += 2) {
      names.add(name(at + 1));
    }
    return names;
  }

  private Term get(int at) {
    return (at < 0 || at >= size()) ? NONE : terms.get(at);
  }
}
