package dev.signalbox.ml.copy;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.run.CsvExport;
import dev.signalbox.ml.table.PostgresPipe;
import dev.signalbox.ml.table.Session;
import dev.signalbox.ml.table.TableLoad;
import dev.signalbox.ml.table.TypedRows;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.RefusedException;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads all rows into a temporary file, and then writes them. Between PostgreSQL databases they
 * pass directly.
 */
public final class CopyTask implements Copy {
  private static final String ROWS_OUTPUT = "rows";
  private static final Set<String> EMBEDDED = Set.of(Datasource.DEFAULT, "duckdb", "sqlite");

  private final Copy.Context context;
  private final CopySpec spec;
  private @Nullable Session target;
  private @Nullable PostgresPipe pipe;
  private @Nullable TypedRows rows;

  public CopyTask(Copy.Context context) {
    this.context = context;
    this.spec = context.order().spec();
  }

  @Override
  public void check() throws RefusedException, InterruptedException {
    try {
      for (String path : List.of(spec.load(), spec.artifact())) {
        if (!path.isEmpty() && !CopySpec.isFile(path)) {
          throw TableLoad.invalid(
              Quoting.quote(path) + " is not the relative path of one .parquet or .csv file");
        }
      }
      // An embedded database always has transactions, and opening it may lock the source.
      if (!EMBEDDED.contains(Datasource.kind(context.target().url()))) {
        TableLoad.check(target(), context.order());
        if (!PostgresPipe.supports(target())) {
          closeTarget();
        }
      }
    } catch (SQLException | ExtendedException e) {
      throw refusal(e);
    }
  }

  private Session target() throws RefusedException, InterruptedException {
    if (target == null) {
      target = session(context.databases().open(context.target()));
    }
    return target;
  }

  private Session session(Database database) {
    return new Session(database, context.log(), context.cancellation());
  }

  private void closeTarget() throws SQLException {
    Session open = target;
    target = null;
    if (open != null) {
      open.database().close();
    }
  }

  @Override
  public void read(Database database, Statement query) throws SQLException, IOException {
    Session source = session(database);
    if (target != null && PostgresPipe.supports(source) && isAlive(target)) {
      PostgresPipe direct = new PostgresPipe(source, target, context.order());
      if (direct.transfer(query.body().text())) {
        pipe = direct;
        return;
      }
    }
    // A server may end a connection that is idle during a long query.
    closeTarget();
    try {
      spool(source, query.body().text());
    } catch (IOException e) {
      throw new ExtendedException(
          ErrorCode.COPY_FAILED,
          "cannot write the rows to a temporary file in "
              + spoolDirectory()
              + ": "
              + e.getMessage());
    }
  }

  private static boolean isAlive(Session session) throws SQLException {
    return session.database().connection().isValid(20);
  }

  private Path spoolDirectory() {
    return Path.of(context.memory().defaultPath()).resolveSibling("");
  }

  private TypedRows newRows() throws IOException {
    if (rows != null) {
      rows.close();
    }
    rows = new TypedRows(spoolDirectory());
    return rows;
  }

  private void spool(Session source, String query) throws SQLException, IOException {
    TypedRows all = newRows();
    source.query(
        query,
        result -> {
          result.columns().forEach(source::requireExact);
          all.begin(result.columns());
          while (result.next()) {
            source.checkCancelled();
            List<Value> row = result.values();
            all.add(row, row);
          }
          return all.count();
        });
    if (all.columns().isEmpty()) {
      throw TableLoad.invalid("the last statement has no result to copy");
    }
    all.degraded()
        .forEach(
            column ->
                context
                    .log()
                    .line(
                        "Column "
                            + Quoting.quote(column.name())
                            + " is read as text, because no other type holds all of its values."));
  }

  private void load() throws SQLException, IOException, RefusedException, InterruptedException {
    closeTarget();
    Path file = context.workdir().resolve(spec.load());
    if (!Files.isRegularFile(file)) {
      throw TableLoad.invalid(
          "the file "
              + Quoting.quote(spec.load())
              + " does not exist. Add it to \"assets\", or to the \"artifacts\" of a task in \"needs\"");
    }
    if (isCsv(file)) {
      TypedRows all = newRows();
      CsvFile.read(file, all, context.cancellation());
      context
          .log()
          .line(
              all.columns().stream()
                  .map(column -> column.name() + " " + column.logical().replace("ANY", "(empty)"))
                  .collect(Collectors.joining(", ", "The columns of " + spec.load() + ": ", "")));
      return;
    }
    try (Database memory = context.databases().open(context.memory())) {
      spool(
          session(memory),
          "select * from read_parquet('"
              + file.toString().replaceAll("[*?\\[]", "[$0]").replace("'", "''")
              + "', hive_partitioning = false)");
    }
  }

  private static boolean isCsv(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".csv");
  }

  @Override
  public Map<String, String> finish(Map<String, String> earlier)
      throws RefusedException, InterruptedException {
    try {
      if (spec.loads()) {
        load();
      }
      Map<String, String> outputs = new TreeMap<>(earlier);
      outputs.put(
          ROWS_OUTPUT,
          Long.toString(pipe == null ? Objects.requireNonNull(rows).count() : pipe.rows()));
      if (pipe != null) {
        outputs = pipe.commit(outputs);
      } else if (spec.artifact().isEmpty()) {
        outputs = TableLoad.write(target(), context.order(), Objects.requireNonNull(rows), outputs);
      } else {
        writeArtifact(Objects.requireNonNull(rows));
      }
      String count = outputs.getOrDefault(ROWS_OUTPUT, "");
      context
          .log()
          .line(
              "Copied " + count + (count.equals("1") ? " row" : " rows") + " into " + name() + ".");
      return outputs;
    } catch (SQLException | IOException | ExtendedException e) {
      throw refusal(e);
    }
  }

  private void writeArtifact(TypedRows all)
      throws IOException, SQLException, RefusedException, InterruptedException {
    Path file = context.workdir().resolve(spec.artifact());
    Path partial =
        Files.createDirectories(file.resolveSibling(""))
            .resolve("." + UUID.randomUUID() + ".partial");
    try {
      if (isCsv(file)) {
        CsvExport.write(all, partial);
      } else {
        TableLoad.writeParquet(target(), all, partial);
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private String name() {
    return spec.artifact().isEmpty()
        ? spec.table() + " (" + context.target().name().replace(":…", "") + ")"
        : spec.artifact();
  }

  private RefusedException refusal(Exception error) {
    String reason =
        error instanceof IOException ? error.toString() : String.valueOf(error.getMessage());
    ErrorCode code = ErrorCode.COPY_FAILED;
    if (error instanceof ExtendedException own) {
      reason = own.code().textOf(reason);
      code = own.code() == code ? code : ErrorCode.COPY_INVALID;
    } else if (error instanceof SQLException sql && target != null) {
      reason = target.database().failure(sql, "").withState();
    }
    return new RefusedException(code, "cannot copy into " + name() + ": " + reason);
  }

  @Override
  public void close() throws SQLException, IOException {
    try {
      closeTarget();
    } finally {
      if (rows != null) {
        rows.close();
      }
    }
  }
}
