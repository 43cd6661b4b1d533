package dev.signalbox.sql.lineage;

import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.sf.jsqlparser.statement.DescribeStatement;
import net.sf.jsqlparser.statement.ExplainStatement;
import net.sf.jsqlparser.statement.alter.Alter;
import net.sf.jsqlparser.statement.create.index.CreateIndex;
import net.sf.jsqlparser.statement.create.table.CreateTable;
import net.sf.jsqlparser.statement.create.view.CreateView;
import net.sf.jsqlparser.statement.delete.Delete;
import net.sf.jsqlparser.statement.drop.Drop;
import net.sf.jsqlparser.statement.insert.Insert;
import net.sf.jsqlparser.statement.merge.Merge;
import net.sf.jsqlparser.statement.select.Select;
import net.sf.jsqlparser.statement.truncate.Truncate;
import net.sf.jsqlparser.statement.update.Update;

/** Tells which tables a statement reads and writes. */
final class AccessReader {
  private final Dialect dialect;
  private final BoundedParser parser;

  AccessReader(Dialect dialect, BoundedParser parser) {
    this.dialect = dialect;
    this.parser = parser;
  }

  /** Empty if the statement cannot be parsed, or does not operate on tables. */
  Optional<Access> read(Statement statement) {
    return statement.kind() == Statement.Kind.EXTENDED
        ? Parser.tryParse(statement, dialect).flatMap(this::read)
        : read(statement.body().text());
  }

  private Optional<Access> read(String sql) {
    return parser.parse(SqlText.of(SqlToken.of(sql, dialect))).flatMap(AccessReader::access);
  }

  /** Finds the tables of an extended statement. Models count as tables. */
  private Optional<Access> read(ExtendedStatement statement) {
    Access named = named(statement);
    Set<TableName> reads = new HashSet<>(named.reads());
    for (String query : queries(statement)) {
      Optional<Access> access = read(query);
      if (access.isEmpty()) {
        return Optional.empty();
      }
      reads.addAll(access.get().reads());
    }
    return Optional.of(new Access(reads, named.writes()));
  }

  private static List<String> queries(ExtendedStatement statement) {
    List<String> queries = new ArrayList<>(List.of(statement.select()));
    if (statement instanceof ExtendedStatement.Train train) {
      for (ExtendedStatement.Attribute attribute : train.attributes()) {
        if (attribute.key().text().equalsIgnoreCase("validation.select")
            && attribute.value() instanceof Expression.Text query) {
          queries.add(query.value());
        }
      }
    }
    queries.removeIf(String::isBlank);
    return queries;
  }

  private static Access named(ExtendedStatement statement) {
    Stream<Expression.Name> models =
        switch (statement) {
          case ExtendedStatement.Train train -> train.startFrom().stream();
          case ExtendedStatement.Predict predict -> Stream.of(predict.model());
          case ExtendedStatement.Evaluate evaluate -> Stream.of(evaluate.model());
          case ExtendedStatement.Explain explain -> Stream.of(explain.model());
          case ExtendedStatement.ShowTrain show -> Stream.of(show.model());
          case ExtendedStatement.Run _, ExtendedStatement.Optimize _ -> Stream.empty();
        };
    return new Access(tables(models), tables(statement.written().stream()));
  }

  private static Set<TableName> tables(Stream<Expression.Name> names) {
    return names
        .map(
            name -> new TableName(List.of(name.text().replaceFirst("@\\d+$", "").split("\\.", -1))))
        .collect(Collectors.toSet());
  }

  private static Optional<Access> access(BoundedParser.Parsed parsed) {
    return switch (parsed.statement()) {
      case Select _, ExplainStatement _, DescribeStatement _ -> access(parsed, false);
      case Insert _, Update _, Delete _, Merge _, Truncate _ -> access(parsed, true);
      case CreateTable _, CreateView _, CreateIndex _, Alter _ -> access(parsed, true);
      case Drop drop when drop.getType().matches("(?i)table|view") -> access(parsed, true);
      default -> Optional.empty();
    };
  }

  private static Optional<Access> access(BoundedParser.Parsed parsed, boolean changes) {
    return Optional.of(new SqlTree(parsed.root(), changes).access());
  }
}
