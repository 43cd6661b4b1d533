package dev.signalbox.sql.split;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the names in a query's FROM clauses. Unlike a parser, it accepts any dialect. */
public final class TableReferences {
  private static final Pattern BEGINS =
      Pattern.compile("FROM|JOIN|STRAIGHT_JOIN|TABLE|PIVOT|UNPIVOT|SUMMARIZE");
  private static final Pattern ENDS =
      Pattern.compile("SELECT|WITH|VALUES|WHERE|GROUP|HAVING|WINDOW|ORDER|LIMIT|TO");
  private static final Pattern BEFORE_NAME = Pattern.compile("ONLY|LATERAL|QUERY_TABLE|IDENTIFIER");
  private static final Pattern FUNCTIONS_WITH_FROM =
      Pattern.compile("EXTRACT|SUBSTRING|TRIM|OVERLAY");

  /** One nesting level of the scan: the whole query, or the contents of a pair of parentheses. */
  private static final class Scope {
    final int start;
    final Set<String> commonTables = new HashSet<>();
    boolean inFrom;

    Scope(int start, boolean inFrom) {
      this.start = start;
      this.inFrom = inFrom;
    }
  }

  private final List<SqlToken> tokens;
  private final Dialect dialect;
  private final Deque<Scope> scopes = new ArrayDeque<>(List.of(new Scope(0, false)));
  private final Set<List<String>> found = new LinkedHashSet<>();

  private TableReferences(String query, Dialect dialect) {
    this.tokens = SqlToken.of(query, dialect);
    this.dialect = dialect;
  }

  /** The parts of each name, without quotes. Names that a WITH clause defines are left out. */
  public static Set<List<String>> in(String query, Dialect dialect) {
    TableReferences references = new TableReferences(query, dialect);
    boolean expectsName = false;
    for (int at = 0; at < references.tokens.size(); at++) {
      expectsName = references.read(at, expectsName);
    }
    return references.found;
  }

  /** Returns whether a table's name may follow this token. */
  private boolean read(int at, boolean expectsName) {
    Scope scope = scopes.element();
    String word = word(at);
    if (word(at - 1).equals(".") && at > 1 && tokens.get(at - 2).type() != SqlToken.Type.NUMBER) {
      return false;
    }
    if (word.equals("(")) {
      scopes.push(new Scope(at, expectsName));
      return expectsName;
    }
    if (word.equals(")") && scopes.size() > 1) {
      scopes.pop();
      int as = scope.start - (word(scope.start - 1).equals("MATERIALIZED") ? 2 : 1);
      if (word(as).equals("AS") && word(as - 2).matches("WITH|RECURSIVE|,")) {
        scopes.element().commonTables.add(identifier(as - 1).toLowerCase(Locale.ROOT));
      }
    } else if (BEGINS.matcher(word).matches()) {
      boolean operator =
          FUNCTIONS_WITH_FROM.matcher(word(scope.start - 1)).matches()
              || word(at - 1).equals("DISTINCT");
      scope.inFrom |= !operator;
      return !operator;
    } else if (ENDS.matcher(word).matches()) {
      scope.inFrom = false;
    } else if (BEFORE_NAME.matcher(word).matches()) {
      return expectsName;
    } else if (expectsName) {
      addName(at);
    }
    return scope.inFrom && word.equals(",");
  }

  private void addName(int start) {
    List<String> parts = new ArrayList<>(List.of(identifier(start)));
    for (int at = start + 2; at < tokens.size() && word(at - 1).equals("."); at += 2) {
      parts.add(identifier(at));
    }
    String name = String.join(".", parts).toLowerCase(Locale.ROOT);
    if (scopes.stream().noneMatch(scope -> scope.commonTables.contains(name))) {
      found.add(parts);
    }
  }

  private String word(int at) {
    return at < 0 ? "" : tokens.get(at).upper();
  }

  private String identifier(int at) {
    SqlToken token = tokens.get(at);
    String text = token.text();
    if (text.length() > 1
        && (token.type() == SqlToken.Type.NAME || token.type() == SqlToken.Type.STRING)) {
      return text.substring(1, text.length() - 1);
    }
    return dialect == Dialect.POSTGRES ? text.toLowerCase(Locale.ROOT) : text;
  }
}
