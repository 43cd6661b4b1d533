package dev.signalbox.copy.task;

import dev.signalbox.sql.child.TestDatabase;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** A source database that lives through random days. It knows nothing of replication. */
final class Shop {
  static final List<String> TABLES = List.of("orders", "stock", "notes");

  /** No transaction commits later than this after it has set its rows' time. */
  static final int LATE_MINUTES_MAX = 10;

  final OwnDriver own;
  private final Random random;
  private final TestDatabase kind;
  private final List<String> extras = new ArrayList<>();
  private final List<String> statements = new ArrayList<>();
  private LocalDateTime now = LocalDateTime.parse("2025-03-01T00:00:00");
  private String item = "item";
  private int days;
  private int names;
  private int ids;
  private boolean large;
  private boolean precise;
  private boolean coded;

  Shop(OwnDriver own, Random random) throws SQLException {
    this.own = own;
    this.random = random;
    this.kind = own.database;
    String time = kind == TestDatabase.MARIADB ? "datetime" : "timestamp";
    own.execute(
        "create table orders (id integer primary key, changed %s, qty integer, amount decimal(8,2), code integer, placed date)"
            .formatted(time),
        "create table stock (shop varchar(20), item integer, changed %s, qty integer, primary key (shop, item))"
            .formatted(time),
        "create table notes (id integer, body varchar(50))");
  }

  /** Plays some hours. On an empty day, only the clock moves. */
  void work(boolean empty) throws SQLException {
    work(empty, 0);
  }

  LocalDateTime now() {
    return now;
  }

  /** With {@code hours} above 0, the changes come after exactly that time. */
  void work(boolean empty, int hours) throws SQLException {
    // A slow transaction that began before the last run, and commits after it.
    if (!empty && random.nextInt(3) == 0) {
      change(now.minusSeconds(random.nextInt(LATE_MINUTES_MAX * 60)));
    }
    now =
        hours > 0
            ? now.truncatedTo(ChronoUnit.HOURS).plusHours(hours)
            : now.plusHours(1 + random.nextInt(23));
    if (!empty && random.nextInt(4) == 0) {
      changeSchema();
    }
    changeKey(++days);
    for (int i = empty ? 0 : 1 + random.nextInt(8); i > 0; i--) {
      now = now.plusSeconds(random.nextInt(90));
      change(now);
    }
    own.execute(statements.toArray(String[]::new));
    statements.clear();
  }

  /** An order of an earlier day arrives, and another one moves to that day. */
  void correct() throws SQLException {
    String time = now.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME).replace('T', ' ');
    LocalDate day = now.toLocalDate().minusDays(random.nextInt(12));
    own.execute(
        "insert into orders (id, changed, qty, amount, placed) values (%d, '%s', 1, 7, '%s')"
            .formatted(++ids, time, day),
        "update orders set placed = '%s', changed = '%s' where id = %d"
            .formatted(day.minusDays(1), time, 1 + random.nextInt(ids)));
  }

  /** Changes all amounts, but neither their cursor nor a type. Only the servers can tell. */
  void migrate() throws SQLException {
    if (kind == TestDatabase.POSTGRES && random.nextBoolean()) {
      own.execute(
          "alter table orders alter amount type decimal(%s) using amount + 1"
              .formatted(precise ? "14,4" : "8,2"));
    } else if (kind == TestDatabase.POSTGRES || kind == TestDatabase.MARIADB) {
      own.execute(
          // MariaDB records the time of a table's creation in seconds.
          kind == TestDatabase.MARIADB
              ? "do sleep(1); create table moved like orders"
              : "create table moved (like orders including all)",
          "insert into moved select * from orders",
          "update moved set amount = amount + 1",
          "drop table orders",
          "alter table moved rename to orders");
    }
  }

  @SuppressWarnings("AnnotateFormatMethod") // This module does not depend on that annotation.
  private void add(String sql, Object... values) {
    statements.add(String.format(Locale.ROOT, sql, values));
  }

  private void change(LocalDateTime at) {
    String time = "'" + at.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME).replace('T', ' ') + "'";
    int old = 1 + random.nextInt(ids + 1);
    long qty = random.nextInt(1_000) + (large ? 5_000_000_000L : 0);
    String amount = random.nextInt(999) + (precise ? ".1234" : random.nextBoolean() ? "" : ".5");
    String code = coded ? "'c" + random.nextInt(9) + "'" : "" + random.nextInt(99);
    switch (random.nextInt(9)) {
      case 0, 1, 2 -> {
        // A few rows have no time, or one that a wrong clock has given them.
        String given =
            List.of("null", "'2099-01-01 00:00:00'", time).get(Math.min(2, random.nextInt(25)));
        add(
            "insert into orders (id, changed, qty, amount, code, placed) values (%d, %s, %d, %s, %s, '%s')",
            ++ids, given, qty, amount, code, at.toLocalDate());
        add("insert into stock values ('shop %d', %d, %s, 1)", ids % 3, ids, time);
        add("insert into notes (id, body) values (%d, 'it''s %d')", ids % 4, ids % 2);
      }
      case 3, 4 ->
          add(
              "update orders set qty = %d, amount = %s, code = %s, changed = %s where id %% 7 = %d",
              qty, amount, code, time, old % 7);
      case 5 -> add("update stock set qty = qty + 1, changed = %s where %s <= %d", time, item, old);
      case 6 ->
          extras.forEach(
              extra ->
                  add("update orders set %s = null, changed = %s where id = %d", extra, time, old));
      default -> {
        add("delete from orders where id = %d", old);
        add("delete from stock where %s = %d", item, old);
        add("delete from notes where id = %d", old);
      }
    }
  }

  private void changeSchema() {
    switch (random.nextInt(7)) {
      case 0 -> large = large || retype("qty", "bigint");
      case 1 -> precise = precise || retype("amount", "decimal(14,4)");
      case 2 -> coded = coded || (kind != TestDatabase.SQLITE && retype("code", "varchar(20)"));
      case 3 -> {
        if (!extras.isEmpty()) {
          add("alter table orders drop column %s", extras.removeFirst());
        }
      }
      case 4 -> {
        if (!extras.isEmpty()) {
          extras.add("x" + ++names);
          add("alter table orders rename column %s to %s", extras.removeFirst(), extras.getLast());
        }
      }
      default -> {
        extras.add("x" + ++names);
        String type =
            List.of("integer default 7", "varchar(9) default 'web'", "integer")
                .get(random.nextInt(3));
        add("alter table orders add column %s %s", extras.getLast(), type);
        add("alter table notes add column %s %s", extras.getLast(), type);
      }
    }
  }

  /** Renames, moves and drops the key of the stock, with rows that its old key would reject. */
  private void changeKey(int day) {
    switch (day) {
      case 8, 48 -> {
        item = "item" + day;
        rebuildStock("shop, " + item);
      }
      case 16 -> rebuildStock(item);
      case 24 -> {
        rebuildStock("shop, " + item);
        add("insert into stock select 'annex', %s, changed, qty from stock", item);
      }
      case 32 -> {
        rebuildStock("");
        add("insert into stock select * from stock");
        add("insert into stock values (null, 0, null, 1)");
      }
      case 40 -> rebuildStock("shop, " + item);
      default -> {}
    }
  }

  /** SQLite and DuckDB cannot alter a key. */
  private void rebuildStock(String key) {
    add(
        "create table moved (shop varchar(20), %s integer, changed %s, qty integer%s)",
        item,
        kind == TestDatabase.MARIADB ? "datetime" : "timestamp",
        key.isEmpty() ? "" : ", primary key (" + key + ")");
    add("insert into moved select distinct * from stock where shop is not null");
    add("drop table stock");
    add("alter table moved rename to stock");
  }

  /** SQLite takes any value in any column. */
  private boolean retype(String column, String type) {
    if (kind != TestDatabase.SQLITE) {
      add(
          kind == TestDatabase.MARIADB
              ? "alter table orders modify %s %s"
              : "alter table orders alter %s type %s",
          column,
          type);
    }
    return true;
  }
}
