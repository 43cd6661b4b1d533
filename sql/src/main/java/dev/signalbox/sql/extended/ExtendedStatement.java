package dev.signalbox.sql.extended;

import dev.signalbox.sql.extended.Expression.Name;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** A parsed statement of SQLFlow's extended syntax, such as SELECT … TO TRAIN. */
public sealed interface ExtendedStatement {
  /** The query before the TO clause, as it was written; empty for SHOW TRAIN. */
  String select();

  /** Whether the statement ends with OVERWRITE, which allows it to replace any table. */
  default boolean overwrite() {
    return false;
  }

  /** The tables and models that the statement writes. */
  default List<Name> written() {
    return switch (this) {
      case Train train ->
          Stream.concat(
                  Stream.of(train.model()), train.assignment().flatMap(Predict::table).stream())
              .toList();
      case Predict predict -> predict.table().stream().toList();
      case Evaluate evaluate -> evaluate.table().stream().toList();
      case Explain explain -> explain.table().stream().toList();
      case Run run -> run.tables();
      case Optimize optimize -> List.of(optimize.table());
      case ShowTrain _ -> List.of();
    };
  }

  /** One {@code key = value} of a WITH clause. */
  record Attribute(Name key, Expression value) {}

  /** {@code COLUMN a, b [FOR name]}. */
  record ColumnClause(List<Expression> columns, Optional<Name> target) {}

  /** {@code expression [GROUP BY column]}. */
  record Constraint(Expression expression, Optional<Name> groupBy) {}

  record Train(
      String select,
      Name estimator,
      List<Attribute> attributes,
      List<ColumnClause> columns,
      Optional<Name> label,
      Optional<Name> startFrom,
      Name model,
      OptionalInt keptVersions,
      boolean overwrite)
      implements ExtendedStatement {
    /** For KMeans, the implied TO PREDICT that writes the clusters to {@code idx_table_name}. */
    public Optional<Predict> assignment() {
      return attributes.stream()
          .filter(each -> each.key().text().equalsIgnoreCase("idx_table_name"))
          .findFirst()
          .flatMap(
              each ->
                  Attributes.asText(each.value())
                      .filter(table -> !table.isEmpty())
                      .map(table -> new Name(table + ".cluster_index", each.value().offset())))
          .map(target -> new Predict(select, target, List.of(), model, overwrite));
    }
  }

  /** The target is {@code [[schema.]table.]column}. */
  record Predict(
      String select, Name target, List<Attribute> attributes, Name model, boolean overwrite)
      implements ExtendedStatement {
    /** The table for the predictions; empty if they are returned as a result set. */
    public Optional<Name> table() {
      int dot = target.text().lastIndexOf('.');
      return dot < 0
          ? Optional.empty()
          : Optional.of(new Name(target.text().substring(0, dot), target.offset()));
    }

    public String column() {
      return target.text().substring(target.text().lastIndexOf('.') + 1);
    }
  }

  record Evaluate(
      String select,
      Name model,
      List<Attribute> attributes,
      Optional<Name> label,
      Optional<Name> table,
      boolean overwrite)
      implements ExtendedStatement {}

  record Explain(
      String select,
      Name model,
      List<Attribute> attributes,
      Optional<Name> explainer,
      Optional<Name> table,
      boolean overwrite)
      implements ExtendedStatement {}

  record Run(String select, Name image, List<String> command, List<Name> tables, boolean overwrite)
      implements ExtendedStatement {}

  record Optimize(
      String select,
      boolean maximize,
      Expression objective,
      List<Constraint> constraints,
      List<Attribute> attributes,
      Optional<Name> solver,
      Name table,
      boolean overwrite)
      implements ExtendedStatement {}

  record ShowTrain(Name model, boolean allVersions) implements ExtendedStatement {
    @Override
    public String select() {
      return "";
    }
  }
}
