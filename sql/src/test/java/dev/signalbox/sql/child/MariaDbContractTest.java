package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class MariaDbContractTest extends DatabaseContract {
  private static final String COMPUTED =
      """
      -a, abs(a), a + a, a - a - a, a * a, a * d, a / d, a / 3, h / 7, a % 7, e - 1000, -e,
      round(a, 1), round(a), round(a, -3), round(d), round(d, 2), truncate(a, 1), floor(a),
      ceil(a), ceil(d), coalesce(d, a), ifnull(d, h), if(h > 0, d, h),
      case when h > 0 then d else a end, greatest(a, d), least(d, h), nullif(a, 0), a + h, w + w,
      w * d, w / d, -w, cast(a as decimal(20,6)), 1.5, -0.5, .5, 1.50 * 3,
      (select a from t limit 1), a div 3, mod(w, 3.5), round(w), round(w, 2), ceil(w),
      cast('1.5' as decimal(5,3)), h * 1.0
      """;
  private static final String TOTALS =
      "sum(a), avg(a), min(d), max(w), sum(h), sum(d), sum(e), avg(w), sum(w), avg(h), max(-a),"
          + " sum(a * a)";

  private final String database = "d" + UUID.randomUUID().toString().replace("-", "");

  private static String url(String database) {
    return "mariadb://tester:"
        + RealServers.MARIA_DB_PASSWORD
        + "@127.0.0.1:"
        + RealServers.mariaDbPort()
        + "/"
        + database;
  }

  @BeforeEach
  void createDatabase() throws Exception {
    Result made = Setup.in(dir).datasource(url("test")).run("create database " + database);
    assertThat(made.stderr()).isEmpty();
  }

  @Override
  Setup setup() {
    return Setup.in(dir).datasource(url(database));
  }

  @Override
  String numbers(int count) {
    return "select seq from seq_1_to_" + count;
  }

  @Override
  String endless() {
    return "select sleep(600)";
  }

  @Override
  String param(String name) {
    return "@" + name;
  }

  @Override
  Map<String, Value> types() {
    Map<String, Value> types = new LinkedHashMap<>();
    types.put(
        "cast(18446744073709551615 as unsigned)",
        new Value.Text(Kind.DECIMAL, "18446744073709551615"));
    types.put("cast(-9223372036854775808 as signed)", new Value.Int(Long.MIN_VALUE));
    types.put(
        "cast(12345678901234567890.120 as decimal(30,3))",
        new Value.Text(Kind.DECIMAL, "12345678901234567890.120"));
    types.put("1e-1", new Value.Real(0.1));
    types.put("'é😀'", Value.Text.of("é😀"));
    types.put("x'00ff'", new Value.Bytes(new byte[] {0, -1}));
    types.put("date '2024-02-29'", new Value.Text(Kind.DATE, "2024-02-29"));
    types.put("cast('-838:59:59' as time)", new Value.Text(Kind.TIME, "-838:59:59"));
    types.put(
        "timestamp '2024-02-29 01:02:03.000001'",
        new Value.Text(Kind.TIMESTAMP, "2024-02-29T01:02:03.000001"));
    types.put("null", Value.Null.NULL);
    return types;
  }

  @Override
  String unknownColumnState() {
    return "42S22";
  }

  @Override
  boolean reportsErrorPosition() {
    return false;
  }

  @Override
  String begin() {
    return "start transaction";
  }

  @Override
  long running() throws Exception {
    Value count =
        rows("select count(*) from information_schema.processlist where info like 'select"
                + " sleep%'")
            .getFirst()
            .getFirst();
    return ((Value.Int) count).value();
  }

  @Test
  void aProcedureReturnsAllResultsAndMayFailAfterAny() throws Exception {
    Result result =
        run(
            "create table t (i int);\nDELIMITER //\n"
                + "create procedure p() begin insert into t values (1); select seq from seq_1_to_150;"
                + " select 'two' as b; signal sqlstate '45000' set message_text = 'no'; end//\n"
                + "DELIMITER ;\nstart transaction; call p(); commit");

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.all(Frame.Head.class))
        .extracting(head -> head.statement() + " " + head.columns().getFirst().name())
        .containsExactly("4 seq", "4 b");
    assertThat(result.rows(4)).hasSize(151);
    assertThat(result.ends().getLast().sqlState()).isEqualTo("45000");
    assertThat(result.stderr()).contains("The statements after it did not run.");
    assertThat(rows("select * from t")).isEmpty();
  }

  @Test
  void aProcedureThatHasGivenAResultCanBeCancelled() throws Exception {
    run("create procedure p() begin select seq from seq_1_to_150; " + endless() + "; end");

    SqlChild child = setup().start("call p()");
    assertThat(child.next()).isInstanceOf(Frame.Head.class);
    assertThat(child.next()).isInstanceOf(Frame.Rows.class);
    child.process.toHandle().destroy();

    assertThat(child.finish().ends().getLast().error()).isEqualTo("cancelled");
    assertThat(running()).isZero();
  }

  /** By default the driver adds SQL modes such as IGNORE_SPACE, which forbids this table name. */
  @Test
  void theSessionKeepsTheServerDefaults() throws Exception {
    Result result =
        run(
            "create table sum (i int); select @@sql_mode = @@global.sql_mode,"
                + " @@time_zone = @@global.time_zone");

    assertThat(result.stderr()).isEmpty();
    assertThat(result.rows(2)).containsExactly(List.of(new Value.Int(1), new Value.Int(1)));
  }

  @Test
  void datesAndGeometriesComeAsTheyAreStored() throws Exception {
    Result result =
        run(
            "set sql_mode = ''; create table t (d datetime, m datetime(3), g geometry);"
                + "insert into t values ('0000-01-01 12:00:00', '2024-02-29 01:02:03.025', point(1, 2)),"
                + " ('2024-00-00 01:02:03', '0000-00-00', null); select * from t");

    assertThat(result.stderr()).isEmpty();
    byte[] point = HexFormat.of().parseHex("000000000101000000000000000000f03f0000000000000040");
    assertThat(result.rows(4))
        .containsExactly(
            List.of(
                new Value.Text(Kind.TIMESTAMP, "0000-01-01T12:00:00"),
                new Value.Text(Kind.TIMESTAMP, "2024-02-29T01:02:03.025"),
                new Value.Bytes(point)),
            List.of(
                Value.Text.of("2024-00-00 01:02:03"),
                Value.Text.of("0000-00-00 00:00:00.000"),
                Value.Null.NULL));
  }

  /** The fixture comes from mariadb-dump. The checksums are those of the original tables. */
  @Test
  void aDumpIsRestored() throws Exception {
    run("alter database character set utf8mb4");

    Result restored = run(SqlChild.resource("/dumps/mariadb-dump.sql"));

    assertThat(restored.exitCode()).as(restored.stderr()).isZero();
    assertThat(rows("checksum table customer, orders"))
        .extracting(List::getLast)
        .containsExactly(new Value.Int(3872625478L), new Value.Int(1276403003L));
    String counts =
        """
        select nextval(numbers), twice(4), (select count(*) from rich),
          (select count(*) from information_schema.triggers where trigger_schema = database()),
          (select count(*) from information_schema.events where event_schema = database())
        """;
    assertThat(rows(counts).getFirst())
        .extracting(Value.Int.class::cast)
        .extracting(Value.Int::value)
        .containsExactly(3007L, 8L, 2L, 1L, 1L);
  }

  @Test
  void statementWarningsAreLogged() throws Exception {
    Result result =
        run(
            "set sql_mode = ''; create table t (i tinyint); insert into t values (1000);"
                + " drop table if exists u; insert into t values (1), (1000), (2000);"
                + " select row_count()");

    assertThat(result.rows(6)).containsExactly(List.of(new Value.Int(3)));
    assertThat(result.stderr()).isEqualTo("Warning: Out of range value for column 'i' at row 1\n");
  }

  @Test
  void onlyAChangedValueIsCalledAWarning() throws Exception {
    Result result =
        run(
            "create table t (i tinyint primary key); insert ignore into t values (1), (1);"
                + " insert ignore into t values (1000)");

    assertThat(result.stderr()).startsWith("Note: Duplicate entry").contains("Warning: Out of");
  }

  @Test
  void columnsOfTablesKeepTheirTypes() throws Exception {
    Result result =
        run(
            "create table t (t tinyint, tu tinyint unsigned, b boolean, bu bigint unsigned, bz bigint zerofill, y year,"
                + " bit1 bit, bit9 bit(9), f float, d double, e enum('a','b'), s set('x','y'),"
                + " j json, bl blob, tx text, ts timestamp null, dt datetime(3), z date, u uuid);"
                + "set sql_mode=''; insert into t values (-128, 255, true, 18446744073709551615, 5,"
                + " 2024, b'1', b'100000001', 0.5, 0.1, 'b', 'x,y', '{\"a\": 1}', x'ff', 'é',"
                + " '2024-02-29 01:02:03', '2024-02-29 01:02:03.250', '0000-00-00',"
                + " '00000000-0000-0000-0000-000000000001');"
                + "select * from t");

    assertThat(result.stderr()).isEmpty();
    assertThat(result.rows(4))
        .containsExactly(
            List.of(
                new Value.Int(-128),
                new Value.Int(255),
                new Value.Bool(true),
                new Value.Text(Kind.DECIMAL, "18446744073709551615"),
                new Value.Int(5),
                new Value.Int(2024),
                new Value.Bool(true),
                Value.Text.of("100000001"),
                new Value.Real(0.5),
                new Value.Real(0.1),
                Value.Text.of("b"),
                Value.Text.of("x,y"),
                new Value.Text(Kind.JSON, "{\"a\": 1}"),
                new Value.Bytes(new byte[] {-1}),
                Value.Text.of("é"),
                new Value.Text(Kind.TIMESTAMP, "2024-02-29T01:02:03"),
                new Value.Text(Kind.TIMESTAMP, "2024-02-29T01:02:03.250"),
                Value.Text.of("0000-00-00"),
                new Value.Text(Kind.UUID, "00000000-0000-0000-0000-000000000001")));
  }

  @Test
  void aBooleanThatIsNeitherTrueNorFalseStaysANumber() throws Exception {
    Result result =
        run(
            "create table t (i int, b boolean, u tinyint(1) unsigned); insert into t values (1, 0, 0),"
                + " (2, 1, 1), (3, 2, 200), (4, -1, null); select b, u from t order by i");

    assertThat(result.rows(3))
        .containsExactly(
            List.of(new Value.Bool(false), new Value.Bool(false)),
            List.of(new Value.Bool(true), new Value.Bool(true)),
            List.of(new Value.Int(2), new Value.Int(200)),
            List.of(new Value.Int(-1), Value.Null.NULL));
  }

  @Test
  void decimalTypeNamesIncludePrecisionAndScale() throws Exception {
    Result result =
        run(
            "create table t (a decimal(10,2), b decimal, c decimal(65,30), d decimal(4,4),"
                + " e decimal(5,2) unsigned, f decimal(6,1) zerofill, g numeric(8,0), h int);"
                + "insert into t values (-12345678.9, 1, -99999999999999999999999999999999999.5,"
                + " -0.9999, 999.99, 1.5, 3, 2147483647); select a, b, c, d, e, f, g from t");

    assertThat(result.stderr()).isEmpty();
    assertThat(result.types())
        .containsExactly(
            "DECIMAL(10,2)",
            "DECIMAL(10,0)",
            "DECIMAL(65,30)",
            "DECIMAL(4,4)",
            "DECIMAL(5,2) UNSIGNED",
            "DECIMAL(6,1) UNSIGNED",
            "DECIMAL(8,0)");
    assertThat(result.rows(3).getFirst())
        .containsExactly(
            decimal("-12345678.90"),
            decimal("1"),
            decimal("-99999999999999999999999999999999999." + "5" + "0".repeat(29)),
            decimal("-0.9999"),
            decimal("999.99"),
            decimal("00001.5"),
            decimal("3"));
  }

  /** The precision that the database reports for a computed decimal must cover its value. */
  @Test
  void computedDecimalsHaveNoMoreDigitsThanTheirTypes() throws Exception {
    run(
        "create table t (a decimal(10,2), d decimal(4,4), e decimal(5,2) unsigned, h int,"
            + " w decimal(38,10)); insert into t values (-99999999.99, -0.9999, 999.99, 2147483647,"
            + " -9999999999999999999999999999.9999999999), (99999999.99, 0.9999, 0, -2147483648,"
            + " 9999999999999999999999999999.9999999999)");
    Result result =
        run(
            "select %s from t; select %s from t; select a from t union all select w from t"
                    .formatted(COMPUTED.strip(), TOTALS)
                + " union all select d from t union all select h from t");

    assertThat(result.stderr()).isEmpty();
    List<Frame.Head> heads = result.all(Frame.Head.class);
    assertThat(heads).hasSize(3);
    SoftAssertions softly = new SoftAssertions();
    for (Frame.Head head : heads) {
      for (List<Value> row : result.rows(head.statement())) {
        for (int i = 0; i < row.size(); i++) {
          check(softly, head.columns().get(i), row.get(i));
        }
      }
    }
    softly.assertAll();
  }

  private static void check(SoftAssertions softly, Frame.Column column, Value value) {
    if (value instanceof Value.Text text && text.kind() == Kind.DECIMAL) {
      softly
          .assertThat(fits(new BigDecimal(text.value()), column.type()))
          .as("%s = %s in a %s", column.name(), text.value(), column.type())
          .isTrue();
    }
  }

  private static boolean fits(BigDecimal number, String type) {
    Matcher digits = Pattern.compile("DECIMAL\\((\\d+),(\\d+)\\).*").matcher(type);
    if (!digits.matches()) {
      return false;
    }
    int scale = Integer.parseInt(digits.group(2));
    return number.scale() <= scale
        && number.precision() - number.scale() <= Integer.parseInt(digits.group(1)) - scale;
  }

  private static Value decimal(String digits) {
    return new Value.Text(Kind.DECIMAL, digits);
  }

  @Test
  void aSyntaxErrorIsFoundInTheUsersText() throws Exception {
    Result result = run("select 1;\nselect 2,\n  3 frm nope wher x");

    assertThat(result.ends().getLast().sqlState()).isEqualTo("42000");
    assertThat(result.stderr())
        .startsWith("SB-SQL-422: statement 2 failed at line 3, column 9: You have an error")
        .contains("\n  3 |   3 frm nope wher x\n    |         ^\n");
    // MariaDB reports the line of its lookahead token, which is line 2 here. Our message must still
    // point to line 1.
    assertThat(run("select '😀', foo bar baz\n from\t1x").stderr())
        .startsWith("SB-SQL-422: statement 1 failed at line 1, column 21: You have an error");
  }

  @Test
  void sqlflowUrlIsAcceptedAndItsPasswordHidden() throws Exception {
    run(
        "create user if not exists flow@'%' identified by 'ge:h@eim'; grant all on *.* to flow@'%'");
    String place = "@tcp(127.0.0.1:" + RealServers.mariaDbPort() + ")/test?maxAllowedPacket=0";

    Result right =
        Setup.in(dir)
            .datasource("mysql:…")
            .env(Map.of("SIGNALBOX_SQL_URL", "mysql://flow:ge:h@eim" + place))
            .run("select current_user(), 'ge:h@eim'; select * from `ge:h@eim`");
    assertThat(right.rows(1).getFirst().getFirst()).isEqualTo(Value.Text.of("flow@%"));
    assertThat(right.ends().getLast().error()).contains("***").doesNotContain("ge:h@eim");

    Result wrong =
        Setup.in(dir)
            .datasource("mysql:…")
            .env(Map.of("SIGNALBOX_SQL_URL", "mysql://flow:falsches" + place))
            .run("select 1");
    assertThat(wrong.exitCode()).isEqualTo(1);
    assertThat(wrong.stderr())
        .startsWith("SB-SQL-503: cannot connect to the data source mysql:…: ")
        .contains("Access denied")
        .doesNotContain("falsches");
  }

  @Test
  void logicalTypesMatchTheValues() throws Exception {
    Result result = run("create table t (a bit, b bit(9), p point); select a, b, p from t");

    assertThat(result.all(Frame.Head.class).getFirst().columns())
        .map(column -> String.valueOf(column.logicalType()))
        .containsExactly("BOOLEAN", "OTHER", "BLOB");
  }
}
