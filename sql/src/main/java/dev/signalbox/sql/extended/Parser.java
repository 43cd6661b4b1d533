package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement.Attribute;
import dev.signalbox.sql.extended.ExtendedStatement.ColumnClause;
import dev.signalbox.sql.extended.ExtendedStatement.Constraint;
import dev.signalbox.sql.extended.ExtendedStatement.Evaluate;
import dev.signalbox.sql.extended.ExtendedStatement.Explain;
import dev.signalbox.sql.extended.ExtendedStatement.Optimize;
import dev.signalbox.sql.extended.ExtendedStatement.Predict;
import dev.signalbox.sql.extended.ExtendedStatement.Run;
import dev.signalbox.sql.extended.ExtendedStatement.ShowTrain;
import dev.signalbox.sql.extended.ExtendedStatement.Train;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.ExtendedSql;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import dev.signalbox.sql.split.TableReferences;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;

/** Parses the clauses from TO onwards. The database parses the query before them. */
public final class Parser {
  static final int CLAUSE_CHARS_MAX = 1 << 20;
  private static final int VERSIONS_MAX = 100;

  private static final Set<String> WRITES = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");
  private static final Set<String> QUERIES = Set.of("SELECT", "WITH", "FROM", "VALUES", "TABLE");

  private final Scanner in;
  private final String select;

  private Parser(Scanner in, String select) {
    this.in = in;
    this.select = select;
  }

  /** Parses a text whose first statement is an extended one, in DuckDB's dialect. */
  public static ExtendedStatement parse(String text) {
    return parse(
        text, Splitter.split(text, Dialect.DUCKDB).statements().getFirst(), Dialect.DUCKDB);
  }

  /** Parses one statement apart from the surrounding SQL text; empty on a syntax error. */
  public static Optional<ExtendedStatement> tryParse(Statement statement, Dialect dialect) {
    String text = statement.body().text();
    Statement.Part whole = new Statement.Part(0, text.length(), 1, text);
    try {
      return Optional.of(
          parse(text, new Statement(1, statement.kind(), whole, whole, ""), dialect));
    } catch (ExtendedException e) {
      return Optional.empty();
    }
  }

  /** Throws {@link ExtendedException} at the first syntax error. */
  public static ExtendedStatement parse(String program, Statement statement, Dialect dialect) {
    int start = statement.body().startOffset();
    ExtendedSql clause =
        ExtendedSql.find(program, statement, dialect)
            .orElseThrow(() -> Scanner.error("expected a TO clause.", start));
    int to = clause.place().offset();
    int end = statement.body().endOffset();
    if (end - to > CLAUSE_CHARS_MAX) {
      throw Scanner.error("the clauses are longer than " + CLAUSE_CHARS_MAX + " characters.", to);
    }
    String select = program.substring(start, to).stripTrailing();
    if (clause.verb() != ExtendedSql.Verb.SHOW_TRAIN && !isQuery(select, dialect)) {
      throw Scanner.error(clause.verb().phrase() + " must follow a SELECT statement.", start);
    }
    Scanner in =
        new Scanner(program, to, end, dialect == Dialect.MYSQL || dialect == Dialect.MARIADB);
    ExtendedStatement parsed = new Parser(in, select).statement(clause.verb());
    in.end();
    if (parsed instanceof Run run && !run.overwrite()) {
      requireUnread(run, dialect);
    }
    return parsed;
  }

  /** Rejects a TO RUN whose query, judging by its text, reads one of its output tables. */
  private static void requireUnread(Run run, Dialect dialect) {
    for (List<String> read : TableReferences.in(run.select(), dialect)) {
      for (Name table : run.tables()) {
        if (String.join(".", read).equalsIgnoreCase(table.text())) {
          throw new ExtendedException(
              ErrorCode.MODEL_TARGET_CONFLICT,
              Scanner.quoted(table.text())
                  + " is read by the statement's own query. Use another name, or end the statement with OVERWRITE.",
              table.offset());
        }
      }
    }
  }

  private static boolean isQuery(String select, Dialect dialect) {
    List<SqlToken> tokens = SqlToken.of(select, dialect);
    String first =
        tokens.stream()
            .map(SqlToken::upper)
            .filter(word -> !word.equals("("))
            .findFirst()
            .orElse("");
    if (!first.equals("WITH")) {
      return QUERIES.contains(first);
    }
    int depth = 0;
    for (SqlToken token : tokens) {
      String word = token.upper();
      depth += word.equals("(") ? 1 : word.equals(")") ? -1 : 0;
      if (depth == 0 && (word.equals("SELECT") || WRITES.contains(word))) {
        return word.equals("SELECT");
      }
    }
    return true;
  }

  private ExtendedStatement statement(ExtendedSql.Verb verb) {
    for (String keyword : verb.phrase().split(" ", -1)) {
      in.keyword(keyword);
    }
    return switch (verb) {
      case TRAIN -> train();
      case PREDICT ->
          new Predict(
              select,
              in.name("a table and column name"),
              with(),
              required("USING", "model"),
              overwrite());
      case EVALUATE ->
          new Evaluate(select, model(), with(), label(), optional("INTO", "table"), overwrite());
      case EXPLAIN ->
          new Explain(
              select,
              model(),
              with(),
              optional("USING", "method"),
              optional("INTO", "table"),
              overwrite());
      case RUN -> run();
      case MAXIMIZE, MINIMIZE -> optimize(verb == ExtendedSql.Verb.MAXIMIZE);
      case SHOW_TRAIN -> new ShowTrain(model(), in.acceptKeyword("VERSIONS"));
    };
  }

  private Train train() {
    Name estimator = in.name("an estimator");
    List<Attribute> attributes = with();
    List<ColumnClause> columns = new ArrayList<>();
    while (in.acceptKeyword("COLUMN")) {
      columns.add(new ColumnClause(columns(), optional("FOR", "feature group")));
    }
    return new Train(
        select,
        estimator,
        attributes,
        List.copyOf(columns),
        label(),
        optional("USING", "model"),
        required("INTO", "model"),
        keptVersions(),
        overwrite());
  }

  private OptionalInt keptVersions() {
    if (!in.acceptWord("KEEP")) {
      return OptionalInt.empty();
    }
    int offset = in.offset();
    double count = in.acceptNumber().map(Expression.Numeral::value).orElse(0.0);
    if (count < 1 || count > VERSIONS_MAX || count != Math.rint(count)) {
      throw Scanner.error("expected a number of versions from 1 to " + VERSIONS_MAX + ".", offset);
    }
    if (!in.acceptWord("VERSION")) {
      in.keyword("VERSIONS");
    }
    return OptionalInt.of((int) count);
  }

  private boolean overwrite() {
    return in.acceptWord("OVERWRITE");
  }

  /** Skips {@code *}, because the selected columns are features by default. */
  private List<Expression> columns() {
    List<Expression> columns = new ArrayList<>();
    do {
      if (!in.acceptOperator("*")) {
        columns.add(ExpressionParser.value(in));
      }
    } while (in.acceptSymbol(","));
    return List.copyOf(columns);
  }

  private Run run() {
    Name image = in.name("an image");
    List<String> command = in.acceptKeyword("CMD") ? list(this::argument) : List.of();
    List<Name> tables = in.acceptKeyword("INTO") ? list(() -> in.name("a table name")) : List.of();
    return new Run(select, image, command, tables, overwrite());
  }

  private String argument() {
    return in.acceptQuoted("\"'").orElseThrow(() -> in.unexpected("an argument in quotes")).value();
  }

  private Optimize optimize(boolean maximize) {
    return new Optimize(
        select,
        maximize,
        ExpressionParser.formula(in),
        in.acceptKeyword("CONSTRAINT") ? list(this::constraint) : List.of(),
        with(),
        optional("USING", "solver"),
        required("INTO", "table"),
        overwrite());
  }

  private Constraint constraint() {
    Expression expression = ExpressionParser.formula(in);
    if (!in.acceptKeyword("GROUP")) {
      return new Constraint(expression, Optional.empty());
    }
    return new Constraint(expression, Optional.of(required("BY", "column")));
  }

  private List<Attribute> with() {
    return in.acceptKeyword("WITH") ? list(this::attribute) : List.of();
  }

  private Attribute attribute() {
    Name key = in.name("an attribute");
    in.symbol("=");
    return new Attribute(key, ExpressionParser.value(in));
  }

  /** The column may itself be called "label" without quotes, although that word is reserved. */
  private Optional<Name> label() {
    if (!in.acceptKeyword("LABEL")) {
      return Optional.empty();
    }
    int offset = in.offset();
    String word = in.word();
    return Optional.of(in.acceptWord("LABEL") ? new Name(word, offset) : in.name("a column name"));
  }

  private Name model() {
    return in.name("a model name");
  }

  private Name required(String keyword, String noun) {
    in.keyword(keyword);
    return in.name("a " + noun + " name");
  }

  private Optional<Name> optional(String keyword, String noun) {
    return in.acceptKeyword(keyword)
        ? Optional.of(in.name("a " + noun + " name"))
        : Optional.empty();
  }

  private <T> List<T> list(Supplier<T> item) {
    List<T> items = new ArrayList<>();
    do {
      items.add(item.get());
    } while (in.acceptSymbol(","));
    return List.copyOf(items);
  }
}
