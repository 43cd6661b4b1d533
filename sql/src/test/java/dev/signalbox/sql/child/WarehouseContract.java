package dev.signalbox.sql.child;

import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/** Gives each test a schema of its own in a real engine. */
@Tag("warehouses")
@Timeout(600)
abstract class WarehouseContract extends DriverContract {
  private final Warehouse warehouse;
  private @Nullable Setup setup;

  WarehouseContract(Warehouse warehouse) {
    this.warehouse = warehouse;
  }

  @BeforeEach
  @Timeout(600)
  void createSchema() throws Exception {
    setup = warehouse.create(dir);
  }

  @Override
  final Setup setup() {
    return Objects.requireNonNull(setup);
  }

  @Override
  final Map<String, Value> types() {
    return Map.of(
        "true",
        new Value.Bool(true),
        "9223372036854775807",
        new Value.Int(Long.MAX_VALUE),
        "cast(1.5 as decimal(20, 2))",
        new Value.Text(Kind.DECIMAL, "1.50"),
        "date '2024-02-29'",
        new Value.Text(Kind.DATE, "2024-02-29"),
        "cast('NaN' as double)",
        new Value.Real(Double.NaN),
        "''",
        Value.Text.of(""),
        "null",
        Value.Null.NULL);
  }

  /** A query that has a row for each running {@link #endless} statement. */
  abstract String runningQuery();

  /** Counts the running queries, retrying because the databases cancel asynchronously. */
  @Override
  final long running() throws Exception {
    long count = 1;
    for (int i = 0; i < 10 && count > 0; i++) {
      count = rows(runningQuery()).size();
    }
    return count;
  }
}
