package dev.signalbox.ml;

import dev.signalbox.ml.explain.Explain;
import dev.signalbox.ml.optimize.Optimize;
import dev.signalbox.ml.predict.Evaluation;
import dev.signalbox.ml.predict.Prediction;
import dev.signalbox.ml.predict.ShowTrain;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.ml.train.Training;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.sql.SQLException;

/** The entry point of this module, which the SQL process loads by name. */
public final class ModelStatements implements ExtendedSql {
  @Override
  public long run(ExtendedStatement statement, ExtendedSql.Context context)
      throws SQLException, IOException {
    return switch (statement) {
      case ExtendedStatement.Train train -> train(train, context);

      case ExtendedStatement.Predict predict -> Prediction.run(predict, context);
      case ExtendedStatement.Evaluate evaluate -> Evaluation.run(evaluate, context);
      case ExtendedStatement.ShowTrain show -> ShowTrain.run(show, context);

      case ExtendedStatement.Explain explain -> Explain.run(explain, context);

      case ExtendedStatement.Optimize optimize -> Optimize.run(optimize, context);

      case ExtendedStatement.Run _ -> throw new IllegalArgumentException("TO RUN uses CsvFiles");
    };
  }

  @Override
  public void checkStore(ExtendedSql.Context context) throws SQLException, IOException {
    for (Name table : context.statement().written()) {
      new Tables(context).checkSchema(table);
    }
  }

  private static long train(ExtendedStatement.Train train, ExtendedSql.Context context)
      throws SQLException, IOException {
    ExtendedStatement.Predict assignment = train.assignment().orElse(null);
    if (assignment != null) {
      new Tables(context).check(assignment.table().orElseThrow());
    }
    long rows = Training.run(train, context);
    if (assignment != null) {
      Prediction.run(assignment, context);
    }
    return rows;
  }
}
