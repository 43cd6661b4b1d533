package dev.signalbox.sql.lineage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** The tables in FROM clauses, without files, functions and common table expressions. */
final class FromClauses {
  private static final Set<String> ENDS =
      Terms.keywords(
          "SELECT WITH VALUES WHERE GROUP HAVING WINDOW QUALIFY ORDER LIMIT SET RETURNING UPDATE INTO TO FOR");

  /** One nesting level of the scan: the whole statement, or the contents of a pair of brackets. */
  private static final class Scope {
    final int start;
    boolean inFrom;

    Scope(int start, boolean inFrom) {
      this.start = start;
      this.inFrom = inFrom;
    }
  }

  private final Terms terms;
  private final Deque<Scope> scopes = new ArrayDeque<>(List.of(new Scope(0, false)));

  /** The position from which each common table expression hides a table of its name. */
  private final Map<String, Integer> commonTables = new HashMap<>();

  private final Map<String, String> aliases = new HashMap<>();
  private final Set<String> tables = new HashSet<>();
  private boolean recursive;

  FromClauses(Terms terms) {
    this.terms = terms;
    boolean expectsName = false;
    for (int at = 0; at < terms.size(); at++) {
      noteCommonTable(at);
      expectsName = read(at, expectsName);
    }
  }

  Set<String> tables() {
    return tables;
  }

  /** The table that has this alias or name. */
  Optional<String> resolve(String name) {
    return Optional.ofNullable(aliases.get(name));
  }

  private void noteCommonTable(int at) {
    recursive |= terms.is(at, "RECURSIVE");
    if (terms.is(at - 1, "WITH", "RECURSIVE", ",")) {
      int as = terms.is(at + 1, "(") ? terms.next(at + 1) : at + 1;
      int body = terms.skip(as + 1, Set.of("NOT", "MATERIALIZED"));
      if (terms.is(as, "AS") && terms.is(body, "(")) {
        commonTables.putIfAbsent(terms.name(at), recursive ? at : terms.next(body));
      }
    }
  }

  /** Processes the token at {@code at}, and returns whether a table name may follow. */
  private boolean read(int at, boolean expectsName) {
    Scope scope = scopes.element();
    if (terms.is(at, "(", "[", "{")) {
      scopes.push(new Scope(at, expectsName));
      return expectsName;
    }
    if (terms.is(at, ")", "]", "}") && scopes.size() > 1) {
      scopes.pop();
    } else if (begins(at, scope)) {
      scope.inFrom = !terms.is(at, "PIVOT", "UNPIVOT");
      return true;
    } else if (ENDS.contains(terms.keyword(at))) {
      scope.inFrom = false;
    } else if (terms.is(at, "ONLY", "LATERAL", "LOW_PRIORITY", "IGNORE")) {
      return expectsName;
    } else if (expectsName && !terms.is(at + 1, "(")) {
      add(at);
    }
    return scope.inFrom && terms.is(at, ",");
  }

  private boolean begins(int at, Scope scope) {
    return switch (terms.keyword(at)) {
      case "JOIN" -> !terms.is(at - 1, "ARRAY");
      case "FROM" ->
          !terms.is(at - 1, "DISTINCT")
              && !terms.is(at + 1, "STDIN", "PROGRAM")
              && !terms.is(at - 1, "VALUES")
              && !terms.is(scope.start - 1, "EXTRACT", "SUBSTRING", "SUBSTR", "TRIM", "OVERLAY");
      case "USING" ->
          !terms.is(at + 1, "(")
              && IntStream.rangeClosed(at - 5, at - 2)
                  .anyMatch(verb -> terms.is(verb, "MERGE", "DELETE"));
      case "UPDATE" -> at == 0 && !terms.is(1, "OR");
      case "TABLE", "PIVOT", "UNPIVOT", "SUMMARIZE" ->
          (at == 0 || terms.is(at - 1, "(", "AS")) && !terms.is(at + 1, "(");
      default -> false;
    };
  }

  private void add(int at) {
    String name = terms.name(at);
    if (at < commonTables.getOrDefault(name, Integer.MAX_VALUE)) {
      tables.add(name);
      aliases.putIfAbsent(name, name);
      String alias = terms.name(at + (terms.is(at + 1, "AS") ? 2 : 1));
      if (scopes.size() == 1 && !alias.isEmpty()) {
        aliases.put(alias, name);
      }
    }
  }
}
