package dev.signalbox.sql.child;

import java.util.Set;

/**
 * ClickHouse's driver and engine, with testing/warehouses/clickhouse_http.py in place of its
 * server.
 */
class ClickHouseContractTest extends WarehouseContract {
  ClickHouseContractTest() {
    super(Warehouse.CLICKHOUSE);
  }

  @Override
  Set<Capability> lacks() {
    return Set.of(Capability.SESSION, Capability.TRANSACTIONS, Capability.OPEN_TRANSACTION_NOTICE);
  }

  @Override
  String numbers(int count) {
    return "select number + 1 from numbers(%d)".formatted(count);
  }

  @Override
  boolean reportsErrorPosition() {
    return false;
  }

  @Override
  String endless() {
    return "select sum(sleepEachRow(0.1)) from numbers(6000) settings max_block_size = 1";
  }

  @Override
  String runningQuery() {
    return "select 1 from system.processes where query like 'select sum(sleep%'";
  }

  @Override
  String unknownColumnState() {
    return "22000";
  }

  @Override
  String begin() {
    return "begin transaction";
  }

  @Override
  String nullableText() {
    return "Nullable(String)";
  }

  @Override
  String trickyProgram() {
    return "/* a /* b */ ; */ select 'it\\'s;' as `a\\`;`; select 2 # the end; really";
  }

  @Override
  String typedValues() {
    return """
    false | BOOLEAN | false
    count() | UBIGINT | 1
    18446744073709551615 | UBIGINT | 18446744073709551615
    toInt128(-1) | DECIMAL | -1
    toFloat32(0.1) | DOUBLE | 0.1
    toDecimal64(1.5, 2) | DECIMAL(18,2) | 1.50
    toLowCardinality(toNullable('a')) | VARCHAR | "a"
    'a'::Enum8('a' = 1) | VARCHAR | "a"
    toDate32('1900-01-02') | DATE | "1900-01-02"
    '12:34:56.123456'::Time64(6) | TIME | "12:34:56.123456"
    toDateTime64('2024-01-02 03:04:05.123456789', 9) | TIMESTAMP_NS | "2024-01-02T03:04:05.123456789"
    toDateTime(1730615400, 'America/New_York') | TIMESTAMPTZ | "2024-11-03T06:30:00Z"
    [[toDateTime64(1730615400.5, 3, 'Asia/Tokyo')]] | TIMESTAMPTZ[][] | [["2024-11-03T06:30:00.500Z"]]
    toIntervalDay(2) | INTERVAL | "P2D"
    toUUID('00000000-0000-0000-0000-000000000001') | UUID | "00000000-0000-0000-0000-000000000001"
    '{"a":[1]}'::JSON | JSON | {"a":[1]}
    '{"a":{"b":1}}'::JSON | JSON | {"a":{"b":1}}
    toIPv4('10.0.0.1') | OTHER | "10.0.0.1"
    [[1, null], []] | BIGINT[][] | [[1,null],[]]
    [-1] | BIGINT[] | [-1]
    ['b'::Enum8('b' = 1)] | VARCHAR[] | ["b"]
    map(toDate('2024-01-01'), [1]) | MAP(DATE, BIGINT[]) | {"2024-01-01":[1]}
    [(1, 'x')] | STRUCT(BIGINT, VARCHAR)[] | [[1,"x"]]
    (1, [2])::Tuple(a Int8, `b c` Array(Int8)) | STRUCT("a" BIGINT, "b c" BIGINT[]) | {"a":1,"b c":[2]}
    """;
  }
}
