package dev.signalbox.sql.lineage;

import dev.signalbox.core.job.TableDataset;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tables that a program changes, and the others that it reads, in lower case. It scans tokens,
 * because no parser accepts every dialect, and a missed write would fail to trigger dependent jobs.
 */
final class TableUse {
  /** A placeholder for text that is known only at run time. */
  static final String UNKNOWN = "_signalbox_unknown_";

  private static final Pattern NOT_A_DATASET =
      Pattern.compile(
          "^(dual$|pg_(catalog|temp)\\.|sqlite_|information_schema\\.|$)|\\.(csv|parquet|json|gz)$");
  private static final Set<String> WITHOUT_TABLES =
      Terms.keywords("GRANT REVOKE SHOW DESCRIBE DESC COMMENT FETCH MOVE INSTALL FORCE");
  private static final Set<String> BEFORE_NAME =
      Terms.keywords(
          "INTO TABLE FROM ONLY IF NOT EXISTS OR REPLACE IGNORE ABORT FAIL ROLLBACK OVERWRITE"
              + " LOW_PRIORITY HIGH_PRIORITY DELAYED QUICK MATERIALIZED VIEW CONCURRENTLY UNLOGGED");

  private final Dialect dialect;
  private final Set<String> reads = new TreeSet<>();
  private final Set<String> writes = new TreeSet<>();
  private final Set<String> refreshed = new TreeSet<>();
  private final Set<String> temporary = new HashSet<>();
  private final Set<String> modelsAndResults = new HashSet<>();

  /** The schema for unqualified names, as set by USE or the search path. */
  private String schema = "";

  /** The current statement. */
  private Terms terms = new Terms(List.of());

  TableUse(Dialect dialect) {
    this.dialect = dialect;
  }

  Stream<String> reads() {
    return reads.stream().filter(table -> !writes.contains(table));
  }

  /** The materialized views whose queries the program runs. */
  Stream<String> refreshes() {
    return refreshed.stream();
  }

  Stream<String> writes() {
    return writes.stream();
  }

  /** Whether the table holds a model or its result, and so may be in another data source. */
  boolean isModelOrResult(String table) {
    return modelsAndResults.contains(table);
  }

  /** Scans a program, keeping the session state from earlier calls. */
  TableUse scan(String program) {
    for (Statement statement : Splitter.statements(program, dialect)) {
      if (statement.kind() == Statement.Kind.EXTENDED) {
        scanExtended(statement);
      } else {
        scanPlain(SqlToken.of(statement.body().text(), dialect));
      }
    }
    return this;
  }

  private void scanExtended(Statement statement) {
    ExtendedStatement parsed = Parser.tryParse(statement, dialect).orElse(null);
    if (parsed == null) {
      return;
    }
    scanPlain(SqlToken.of(parsed.select(), dialect));
    String model =
        switch (parsed) {
          case ExtendedStatement.Predict predict -> predict.model().text();
          case ExtendedStatement.Evaluate evaluate -> evaluate.model().text();
          case ExtendedStatement.Explain explain -> explain.model().text();
          default -> "";
        };
    read(model);
    table(model).ifPresent(modelsAndResults::add);
    for (var name : parsed.written()) {
      write(name.text());
      table(name.text()).ifPresent(modelsAndResults::add);
    }
  }

  private void scanPlain(List<SqlToken> tokens) {
    terms = new Terms(tokens);
    if (terms.is(0, "DO")) {
      tokens.stream()
          .map(SqlToken::text)
          .filter(text -> text.startsWith("$"))
          .forEach(
              body -> scanBlock(SqlToken.of(body.substring(body.indexOf('$', 1) + 1), dialect)));
    } else if (terms.is(0, "BEGIN", "DECLARE", "IF")
        || (dialect == Dialect.SQLSERVER && !definesCode())) {
      scanBlock(tokens);
    } else {
      scanStatement(false);
    }
  }

  private void scanBlock(List<SqlToken> tokens) {
    int start = 0;
    for (int at = 0; at <= tokens.size(); at++) {
      if (at == tokens.size() || tokens.get(at).text().equals(";")) {
        terms = new Terms(tokens.subList(start, at));
        scanStatement(true);
        start = at + 1;
      }
    }
  }

  private boolean definesCode() {
    return terms.is(0, "CREATE", "ALTER") && objectName(0) < 0;
  }

  private void scanStatement(boolean inBlock) {
    if (WITHOUT_TABLES.contains(terms.keyword(0))
        || definesCode()
        || (terms.is(0, "EXPLAIN") && !terms.is(1, "ANALYZE") && !terms.is(2, "ANALYZE"))) {
      return;
    }
    FromClauses from = new FromClauses(terms);
    from.tables().forEach(this::read);
    boolean found = false;
    for (int at = 0; at < terms.size() && !found; at++) {
      if (at == 0
          || (inBlock && terms.is(at - 1, "BEGIN", "ATOMIC", "THEN", "ELSE", "LOOP", "DO"))) {
        found = changeRows(at, from) || changeTable(at);
      } else if (terms.is(at - 1, "(", ")", "AS", "ANALYZE")
          || terms.name(at - 1).equals(UNKNOWN)) {
        // Keep scanning if the write was inside a common table expression.
        found = changeRows(at, from) && !terms.is(at - 1, "(");
      }
    }
    // In a procedural block, SELECT … INTO sets a variable, except on SQL Server.
    if (!found && terms.is(0, "SELECT", "WITH") && (!inBlock || dialect == Dialect.SQLSERVER)) {
      selectInto(terms.find(0, "INTO") + 1);
    }
  }

  private void selectInto(int at) {
    if (terms.is(at, "TEMP", "TEMPORARY")) {
      temporary.add(terms.name(terms.skip(at + 1, BEFORE_NAME)));
    } else if (!terms.is(at, "OUTFILE", "DUMPFILE")) {
      write(terms.name(terms.skip(at, BEFORE_NAME)));
    }
  }

  /** Records the writes of a DML statement. Returns whether one starts at this position. */
  private boolean changeRows(int verb, FromClauses from) {
    int at = terms.skip(verb + 1, BEFORE_NAME);
    if (terms.is(verb, "INSERT", "REPLACE", "UPSERT", "MERGE")
        && (verb == 0 || terms.is(at - 1, "INTO", "TABLE", "OVERWRITE"))) {
      write(terms.name(at));
    } else if (terms.is(verb, "DELETE") && (verb == 0 || !terms.is(verb - 1, "AS"))) {
      terms.names(at).forEach(name -> write(from.resolve(name).orElse(name)));
    } else if (terms.is(verb, "UPDATE") && terms.find(at, "SET") < terms.size()) {
      update(at, from);
    } else {
      return false;
    }
    return true;
  }

  /** An UPDATE with joins changes the tables whose columns it sets. */
  private void update(int first, FromClauses from) {
    for (int at = terms.find(first, "SET");
        terms.is(at, "SET", ",");
        at = terms.find(at + 1, ",", "FROM", "WHERE", "RETURNING", "ORDER")) {
      String column = terms.name(at + 1);
      String owner =
          column.contains(".") ? column.substring(0, column.lastIndexOf('.')) : terms.name(first);
      write(from.resolve(owner).orElse(terms.name(first)));
    }
  }

  /** Records the writes of a DDL statement. Returns whether one starts at this position. */
  private boolean changeTable(int verb) {
    int at = terms.skip(verb + 1, BEFORE_NAME);
    switch (terms.keyword(verb)) {
      case "CREATE" -> create(verb, objectName(verb));
      case "ALTER" -> alter(objectName(verb));
      case "DROP" -> terms.names(objectName(verb)).forEach(this::drop);
      case "TRUNCATE" -> terms.names(at).forEach(this::write);
      case "REFRESH" -> {
        terms.names(at).forEach(this::write);
        table(terms.name(at)).ifPresent(refreshed::add);
      }
      case "LOAD" -> write(terms.name(terms.find(verb, "TABLE") + 1));
      case "COPY" -> copy(at);
      case "EXCHANGE" -> List.of(terms.name(verb + 2), terms.name(verb + 4)).forEach(this::write);
      case "RENAME" -> {
        for (int to = terms.find(verb, "TO");
            terms.is(to, "TO") && objectName(verb) >= 0;
            to += 4) {
          rename(terms.name(to - 1), terms.name(to + 1));
        }
      }
      case "USE" -> {
        if (verb + 2 == terms.size() || terms.is(at, "SCHEMA")) {
          useSchema(terms.size() - 1);
        }
      }
      case "SET" -> {
        int setting = terms.skip(at, Set.of("LOCAL", "SESSION"));
        if (terms.is(setting, "SEARCH_PATH", "SCHEMA")) {
          useSchema(terms.skip(setting + 1, Set.of("=", "TO", "\"$user\"", ",")));
        }
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void useSchema(int at) {
    String name =
        terms.name(at).isEmpty() ? terms.keyword(at).replaceAll("'|,.*", "") : terms.name(at);
    schema = terms.is(at, "DEFAULT") ? "" : name + ".";
  }

  /** The position of the table or view name in a DDL statement; negative for other objects. */
  private int objectName(int verb) {
    int kind =
        terms.find(
            verb, "TABLE", "TABLES", "VIEW", "(", "AS", "ON", "FOR", "IN", "EVENT", "PUBLICATION");
    return (terms.is(kind, "TABLE", "TABLES", "VIEW") && !terms.is(kind + 1, "FUNCTION"))
        ? terms.skip(kind + 1, BEFORE_NAME)
        : -1;
  }

  private void create(int verb, int at) {
    String name = terms.name(at);
    int columns = terms.find(at, "(");
    boolean hasRows =
        terms.find(at, "AS", "SELECT", "CLONE") < terms.size() || terms.is(columns + 1, "SELECT");
    if (terms.find(verb, "TEMP", "TEMPORARY", "VOLATILE") < at || isInTemporarySchema(name)) {
      temporary.add(withoutSchema(name));
    } else if (hasRows || !terms.is(at - 1, "EXISTS")) {
      write(name);
    }
  }

  private void alter(int at) {
    String name = terms.name(at);
    int last = terms.size() - 1;
    if (terms.is(at + 1, "RENAME") && terms.skip(at + 2, Set.of("TO", "AS")) == last) {
      boolean keepsSchema =
          !terms.name(last).contains(".") && dialect != Dialect.MYSQL && dialect != Dialect.MARIADB;
      rename(
          name,
          (keepsSchema ? name.substring(0, name.lastIndexOf('.') + 1) : "") + terms.name(last));
    } else if (terms.is(at + 1, "SET") && terms.is(at + 2, "SCHEMA")) {
      rename(name, terms.name(last) + "." + withoutSchema(name));
    } else if (terms.is(at + 1, "SWAP")) {
      write(name);
      write(terms.name(last));
    } else if (terms.is(
        at + 1, "ATTACH", "EXCHANGE", "REPLACE", "TRUNCATE", "UPDATE", "DELETE", "AS")) {
      write(name);
    }
  }

  private void copy(int at) {
    if (terms.is(terms.find(at, "FROM", "TO"), "FROM")) {
      write(terms.name(at));
    } else if (!terms.is(at, "DATABASE")) {
      read(terms.name(at));
    }
  }

  private void rename(String from, String to) {
    if (temporary.contains(from)) {
      temporary.add(to);
    }
    drop(from);
    write(to);
  }

  private void drop(String name) {
    table(name).filter(writes::remove).ifPresent(reads::remove);
    temporary.remove(isInTemporarySchema(name) ? withoutSchema(name) : name);
  }

  private void read(String name) {
    table(name).ifPresent(reads::add);
  }

  private void write(String name) {
    table(name).ifPresent(writes::add);
  }

  private Optional<String> table(String name) {
    String full = (name.contains(".") ? name : schema + name).toLowerCase(Locale.ROOT);
    return (temporary.contains(name)
            || isInTemporarySchema(full)
            || full.contains(UNKNOWN)
            || NOT_A_DATASET.matcher(name).find())
        ? Optional.empty()
        : Optional.of(TableDataset.withoutDefaultSchema(full));
  }

  private boolean isInTemporarySchema(String name) {
    return name.startsWith(
        (dialect == Dialect.DUCKDB || dialect == Dialect.SQLITE) ? "temp." : "pg_temp.");
  }

  private static String withoutSchema(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }
}
