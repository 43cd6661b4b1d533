package dev.signalbox.ml.optimize;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.ml.table.ComputedColumns;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Optimization;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** TO MAXIMIZE and TO MINIMIZE: writes each row's key columns and its value at the optimum. */
public final class Optimize {
  private final ExtendedStatement.Optimize statement;
  private final ExtendedSql.Context context;
  private final Attributes attributes;
  private final Optimization declared;

  private Optimize(ExtendedStatement.Optimize statement, ExtendedSql.Context context) {
    this.statement = statement;
    this.context = context;
    attributes = Attributes.of(statement);
    declared = Optimization.of(statement);
  }

  /** Returns the number of rows written. */
  public static long run(ExtendedStatement.Optimize statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    Optimize optimize = new Optimize(statement, context);
    Tables tables = new Tables(context);
    TableColumn value =
        new TableColumn(
            tables.fold(optimize.declared.valueColumn()),
            optimize.declared.type().isInteger()
                ? TableColumn.Type.BIGINT
                : TableColumn.Type.DOUBLE);
    return ComputedColumns.write(
        tables, statement.table(), statement.select(), List.of(value), optimize::compute);
  }

  private void compute(ComputedColumns.Selected selected, RowWriter result)
      throws SQLException, IOException {
    SelectedRows rows = read(selected);
    Problem problem = new Expansion(declared, rows, context.cancellation()).expand(statement);
    boolean integer = declared.type().isInteger();
    context
        .log()
        .line(
            String.format(
                Locale.ROOT,
                "solving with %s: variables=%d constraints=%d",
                integer ? "SCIP" : "GLOP",
                problem.variables(),
                problem.constraints().size()));
    double gap = attributes.number("solver.relative_gap");
    double[] solution =
        new Solver(
                attributes.number("solver.time_limit_secs"), gap, context.cancellation()::cancelled)
            .solve(problem);
    context
        .log()
        .line(
            "objective value: "
                + Solver.format(problem.objective().valueAt(solution))
                + (integer && gap > 0
                    ? " (within " + Solver.format(100 * gap) + "% of the optimum)"
                    : ""));
    for (int row = 0; row < solution.length; row++) {
      if (integer) {
        result.add(rows.rowNumber(row), (long) solution[row]);
      } else {
        result.add(rows.rowNumber(row), solution[row]);
      }
    }
  }

  private SelectedRows read(ComputedColumns.Selected selected) throws SQLException, IOException {
    List<Column> columns = selected.columns();
    if (declared.valueColumn().equals(declared.variable())
        && ColumnNames.find(columns, declared.variable()).isPresent()) {
      throw new ExtendedException(
          ErrorCode.SOLVER_INVALID_ROWS,
          declared.variable()
              + " is both the variable and a column of the query. Rename one of them.",
          attributes.offset("variables"));
    }
    List<String> wanted = new ArrayList<>();
    Map<String, Integer> positions = new HashMap<>();
    for (Name name : usedNames()) {
      String column = resolve(columns, name);
      if (!wanted.contains(column)) {
        wanted.add(column);
      }
      positions.put(name.text(), 1 + wanted.indexOf(column));
    }

    selected.copyOnly(wanted.subList(0, declared.keys().size()));
    return selected.read(
        wanted, true, batches -> new SelectedRows(batches, positions, declared.keys()));
  }

  /** The columns that the statement uses, with the key columns first. */
  private List<Name> usedNames() {
    List<Name> names = new ArrayList<>();
    declared.keys().forEach(key -> names.add(new Name(key, attributes.offset("variables"))));
    names.addAll(declared.columns(statement.objective()));
    for (ExtendedStatement.Constraint constraint : statement.constraints()) {
      names.addAll(declared.columns(constraint.expression()));
      constraint.groupBy().ifPresent(names::add);
    }
    return names;
  }

  private static String resolve(List<Column> columns, Name name) {
    List<String> names = columns.stream().map(Column::name).toList();
    return names.get(
        ColumnNames.find(columns, name.text())
            .orElseThrow(
                () ->
                    new ExtendedException(
                        ErrorCode.SOLVER_INVALID_ROWS,
                        "the query has no column \"%s\".%s Its columns are %s."
                            .formatted(
                                name.text(),
                                Nearest.hint(name.text(), names),
                                ColumnNames.list(names)),
                        name.offset())));
  }
}
