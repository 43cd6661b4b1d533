package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.child.SqlChild.Result;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests Spark's Thrift server. It has one task slot, so a leftover query blocks all others. */
class SparkContractTest extends WarehouseContract {
  SparkContractTest() {
    super(Warehouse.SPARK);
  }

  @Override
  Set<Capability> lacks() {
    return Set.of(
        Capability.ROW_COUNTS, Capability.TRANSACTIONS, Capability.OPEN_TRANSACTION_NOTICE);
  }

  @Override
  String numbers(int count) {
    return "select id + 1 from range(%d)".formatted(count);
  }

  @Override
  boolean reportsErrorPosition() {
    return true;
  }

  @Override
  String endless() {
    return "select sum(sin(id)) from range(900000000000)";
  }

  @Override
  String runningQuery() {
    return "select id from range(9) where sin(id) > 1";
  }

  @Override
  String unknownColumnState() {
    return "42703";
  }

  @Override
  String begin() {
    return "start transaction";
  }

  @Override
  String temporaryTable() {
    return "create temporary view mine as select 5 as n";
  }

  @Override
  String trickyProgram() {
    return "/* a /* b */ ; */ select r'C:\\'; begin declare x int default 2; select x; end";
  }

  @Override
  String typedValues() {
    return """
    false | BOOLEAN | false
    0.1f | DOUBLE | 0.1
    1.50 | DECIMAL(3,2) | 1.50
    x'00ff' | BLOB | "AP8="
    date '0001-01-01' | DATE | "0001-01-01"
    timestamp_ntz '2024-01-01 01:02:03.123456' | TIMESTAMP | "2024-01-01T01:02:03.123456"
    timestamp '2024-06-01 12:00:00.123456 America/New_York' | TIMESTAMPTZ | "2024-06-01T16:00:00.123456Z"
    interval '-1 02:03:04.5' day to second | INTERVAL | "P-1DT-2H-3M-4.5S"
    interval 14 month | INTERVAL | "P1Y2M"
    parse_json('{"a":1}') | JSON | {"a":1}
    array('a","b', '', null, 'é') | VARCHAR[] | ["a\\",\\"b","",null,"é"]
    array(array(1, null), array(), null) | BIGINT[][] | [[1,null],[],null]
    array() | ANY[] | []
    cast(null as array<int>) | BIGINT[] | null
    map(date '2024-01-01', x'0102') | MAP(DATE, BLOB) | {"2024-01-01":"AQI="}
    array(named_struct('a b', 1.50, 'e', map(1, array(true)))) | STRUCT("a b" DECIMAL(3,2), "e" MAP(BIGINT, BOOLEAN[]))[] | [{"a b":1.50,"e":{"1":[true]}}]
    named_struct('a,b', 1) | JSON | {"a,b":1}
    """;
  }

  @Test
  void anEncodedResultKeepsItsOrderNamesAndInstants() throws Exception {
    Result result =
        run(
"""
set time zone 'America/New_York';
with r as (select id from range(0, 2, 1, 2))
select id as a, timestamp_seconds(1730611800 + 3600 * id) as a from r order by id desc -- the end
""");
    assertThat(result.rows(2))
        .as(result.stderr())
        .containsExactly(
            List.of(new Value.Int(1), new Value.Text(Kind.TIMESTAMP_TZ, "2024-11-03T06:30:00Z")),
            List.of(new Value.Int(0), new Value.Text(Kind.TIMESTAMP_TZ, "2024-11-03T05:30:00Z")));
    assertThat(result.all(Frame.Head.class).getLast().columns())
        .extracting(Frame.Column::name)
        .containsExactly("a", "a");
  }
}
