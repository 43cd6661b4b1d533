package dev.signalbox.ml.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.ml.read.Batch;
import dev.signalbox.ml.read.Batches;
import dev.signalbox.ml.read.Select;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.database.Rows;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link ComputedColumns} with temporary files, so that the query's database is only read. */
final class SpooledColumns implements ComputedColumns.Selected, AutoCloseable {
  private static final TableColumn NUMBER =
      new TableColumn(ComputedColumns.ROW, TableColumn.Type.BIGINT);

  private final ExtendedSql.Context context;
  private final Session source;
  private final List<TableColumn> added;
  private final TypedRows selected;
  private final TypedRows computed;
  private List<Column> columns = List.of();
  private Predicate<String> copied = _ -> true;

  SpooledColumns(ExtendedSql.Context context, List<TableColumn> added) throws IOException {
    this.context = context;
    this.source = new Session(context.database(), context.log(), context.cancellation());
    this.added = added;
    this.selected = new TypedRows();
    this.computed = new TypedRows();
  }

  long fill(StagingTable staging, String select, ComputedColumns.Computation computation)
      throws SQLException, IOException {
    Rows rows = compute(select, computation);
    rows.columns().forEach(source::requireExact);
    try (TypedRows result = new TypedRows()) {
      result.begin(rows.columns());
      while (rows.next()) {
        result.add(rows.values());
      }
      return staging.write(result);
    }
  }

  /** Runs the query and the computation, and returns the joined rows. */
  Rows compute(String select, ComputedColumns.Computation computation)
      throws SQLException, IOException {
    columns = Select.read(context, select, this::spool);
    computation.compute(
        this,
        TableColumn.writer(computed, Stream.concat(Stream.of(NUMBER), added.stream()).toList()));
    List<String> kept =
        columns.stream()
            .map(Column::name)
            .filter(copied)
            .filter(name -> added.stream().noneMatch(each -> each.name().equalsIgnoreCase(name)))
            .toList();
    Iterator<List<Value>> values = computed.iterator();
    Projection rows =
        new Projection(kept, row -> row.addAll(values.next().subList(1, 1 + added.size())));
    added.forEach(column -> rows.header.add(column.asResult()));
    return rows;
  }

  private List<Column> spool(Batches batches) throws SQLException {
    selected.begin(batches.columns());
    for (Batch batch = batches.next(); batch != null; batch = batches.next()) {
      for (int row = 0; row < batch.rows(); row++) {
        int at = row;
        selected.add(batch.columns().stream().map(column -> column.value(at)).toList());
      }
    }
    return batches.columns();
  }

  @Override
  public List<Column> columns() {
    return columns;
  }

  @Override
  public void copyOnly(List<String> names) {
    copied = List.copyOf(names)::contains;
  }

  @Override
  public <T> T read(List<String> names, boolean exact, Select.Reader<T> reader)
      throws SQLException, IOException {
    AtomicLong count = new AtomicLong();
    Projection rows =
        new Projection(names, row -> row.addFirst(new Value.Int(count.incrementAndGet())));
    rows.header.addFirst(NUMBER.asResult());
    if (exact) {
      rows.header.forEach(source::requireExact);
    }
    return reader.read(new Batches(rows, null, context.cancellation()));
  }

  @Override
  public void close() throws IOException {
    try (selected) {
      computed.close();
    }
  }

  /** Some of the selected columns, and the values that {@code extend} adds to each row. */
  private final class Projection implements Rows {
    private final List<Column> header = new ArrayList<>();
    private final List<Integer> positions;
    private final Iterator<List<Value>> rows;
    private final Consumer<List<Value>> extend;
    private List<Value> current = List.of();

    Projection(List<String> names, Consumer<List<Value>> extend) throws IOException {
      this.positions =
          names.stream()
              .distinct()
              .map(columns.stream().map(Column::name).toList()::indexOf)
              .toList();
      this.rows = selected.iterator();
      this.extend = extend;
      positions.forEach(position -> header.add(columns.get(position)));
    }

    @Override
    public List<Column> columns() {
      return header;
    }

    @Override
    public boolean next() throws SQLException {
      source.checkCancelled();
      if (!rows.hasNext()) {
        return false;
      }
      current =
          positions.stream().map(rows.next()::get).collect(Collectors.toCollection(ArrayList::new));
      extend.accept(current);
      return true;
    }

    @Override
    public List<Value> values() {
      return current;
    }
  }
}
