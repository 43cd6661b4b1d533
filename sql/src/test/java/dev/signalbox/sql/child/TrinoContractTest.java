package dev.signalbox.sql.child;

import java.util.Set;

/** Trino with its memory connector. */
class TrinoContractTest extends WarehouseContract {
  TrinoContractTest() {
    super(Warehouse.TRINO);
  }

  @Override
  Set<Capability> lacks() {
    return Set.of(Capability.TRANSACTIONS, Capability.OPEN_TRANSACTION_NOTICE);
  }

  @Override
  String numbers(int count) {
    return "select * from table(sequence(1, %d)) order by 1".formatted(count);
  }

  @Override
  boolean reportsErrorPosition() {
    return true;
  }

  @Override
  String endless() {
    return "select sum(sin(sequential_number)) from table(sequence(1, 90000000000))";
  }

  @Override
  String runningQuery() {
    return "select 1 from system.runtime.queries where query like 'select sum(sin%' and state <> 'FAILED'";
  }

  @Override
  String unknownColumnState() {
    return "42000";
  }

  @Override
  String begin() {
    return "start transaction";
  }

  @Override
  String temporaryTable() {
    return "prepare mine from select 5";
  }

  @Override
  String readSession() {
    return "execute mine";
  }

  @Override
  String trickyProgram() {
    return "with function one() returns int begin declare x int default 1; return x; end select one(), '\\'; select 2";
  }

  @Override
  String typedValues() {
    return """
    false | BOOLEAN | false
    real '0.1' | DOUBLE | 0.1
    1.50 | DECIMAL(3,2) | 1.50
    x'00ff' | BLOB | "AP8="
    date '1582-10-10' | DATE | "1582-10-10"
    time '12:34:56.123456789' | TIME_NS | "12:34:56.123456789"
    time '12:34:56.789+02:00' | TIMETZ | "12:34:56.789+02:00"
    timestamp '0001-01-01 01:02:03.123456' | TIMESTAMP | "0001-01-01T01:02:03.123456"
    timestamp '2024-01-01 01:02:03.123456789012' | OTHER | "2024-01-01 01:02:03.123456789012"
    timestamp '2024-06-01 12:00:00 America/New_York' | TIMESTAMPTZ | "2024-06-01T16:00:00Z"
    at_timezone(timestamp '2024-11-03 06:30:00 UTC', 'America/New_York') | TIMESTAMPTZ | "2024-11-03 01:30:00 America/New_York"
    interval '-1 02:03:04.5' day to second | INTERVAL | "P-1DT-2H-3M-4.5S"
    interval '14' month | INTERVAL | "P1Y2M"
    uuid '00000000-0000-0000-0000-000000000001' | UUID | "00000000-0000-0000-0000-000000000001"
    json '{"a":1}' | JSON | {"a":1}
    ipaddress '10.0.0.1' | OTHER | "10.0.0.1"
    array[array[1, null], array[], null] | BIGINT[][] | [[1,null],[],null]
    array[time '12:34:56.789'] | TIME[] | ["12:34:56.789"]
    array[time '12:34:56.123456'] | OTHER | "[12:34:56.123456]"
    map(array[date '2024-01-01'], array[x'0102']) | MAP(DATE, BLOB) | {"2024-01-01":"AQI="}
    cast(row(1, 'x, c=2', null) as row(a int, "b c" varchar, date date)) | STRUCT("a" BIGINT, "b c" VARCHAR, "date" DATE) | {"a":1,"b c":"x, c=2","date":null}
    array[row(1, timestamp '2024-06-01 12:00:00.123456 +02:00')] | STRUCT(BIGINT, TIMESTAMPTZ)[] | [[1,"2024-06-01T10:00:00.123456Z"]]
    """;
  }
}
