package dev.signalbox.ml.read;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.child.ExtendedSql.Context;
import dev.signalbox.sql.child.FailedSql;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbChunks;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Runs the query of an extended statement on the program's connection. */
public final class Select {
  private Select() {}

  /** Reads a result. The reader must not use the connection, which may be busy until it returns. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(Batches batches) throws SQLException, IOException;
  }

  /** Returns what the reader returns. Rows that it leaves unread are skipped. */
  public static <T> T read(Context context, String sql, Reader<T> reader)
      throws SQLException, IOException {
    Cancellation cancellation = context.cancellation();
    List<T> results = new ArrayList<>();
    Database.ResultReader first =
        rows -> {
          if (!results.isEmpty()) {
            throw new ExtendedException(
                ErrorCode.MODEL_INVALID_ROWS, "the query returns more than one result.");
          }
          try (DuckDbChunks chunks = DuckDbChunks.of(rows).orElse(null)) {
            Batches batches = new Batches(rows, chunks, cancellation);
            results.add(reader.read(batches));
            while (batches.next() != null) {
              checkCancelled(cancellation);
            }
            return batches.count();
          }
        };
    try {
      run(context, sql, first);
    } catch (SQLException e) {
      throw FailedSql.mark(e, sql);
    }
    if (results.isEmpty()) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS, "the query returns no result. Use a SELECT.");
    }
    return results.getFirst();
  }

  public static void checkCancelled(Cancellation cancellation) throws SQLException {
    if (cancellation.cancelled()) {
      throw new SQLException("cancelled", "57014");
    }
  }

  private static void run(Context context, String sql, Database.ResultReader reader)
      throws SQLException, IOException {
    checkCancelled(context.cancellation());
    Database database = context.database();
    Statement.Part source = context.source().body();
    Statement.Part body =
        new Statement.Part(
            source.startOffset(), source.startOffset() + sql.length(), source.line(), sql);
    Statement query =
        new Statement(context.source().number(), Statement.Kind.QUERY, body, body, "");
    try (java.sql.Statement run = database.statement(sql)) {
      context.cancellation().started(() -> database.cancel(run));
      try {
        database.run(run, query, reader);
        database.succeeded();
      } finally {
        context.cancellation().ended();
      }
    }
  }
}
