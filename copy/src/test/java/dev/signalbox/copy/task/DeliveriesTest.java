package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.Replication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files without a telling name, Spark's directories, empty days and advice. */
@Tag("slow")
class DeliveriesTest {
  private static final String URL = "default";

  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() {
    copies = new Copies(dir);
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private Path place(String name) throws Exception {
    Files.createDirectories(dir.resolve(name).getParent());
    return dir.resolve(name);
  }

  private void write(String name, String text) throws Exception {
    Files.writeString(place(name), text.replace('~', '\n').replace('\'', '"'));
  }

  private void parquet(String name, String query) throws Exception {
    copies.sql(MEMORY, "copy (%s) to '%s' (format parquet)".formatted(query, place(name)));
  }

  private void load(String file, String keys, Mode mode) throws Exception {
    copies.format = LoadSettings.of(keys);
    List<String> key = mode == Mode.MERGE ? List.of("id") : List.of();
    String column = mode == Mode.WINDOW ? "day" : "";
    copies.copy(
        MEMORY, "", new CopySpec(file, URL, "t", mode, key, "", true, column, Replication.NONE));
  }

  private String load(String file, String keys) throws Exception {
    copies.sql(URL, "drop table if exists t");
    load(file, keys, Mode.REPLACE);
    return copies.table(URL);
  }

  @Test
  void theFormatComesFromTheKeyOrFromTheMatchedNames() throws Exception {
    write("in/a.jsonl", "{'n':1}");
    write("in/b.ndjson", "{'n':2}");
    assertThat(load("in/", "")).isEqualTo("['n BIGINT'] [1] [2]");

    write("in/c", "{'n':3}");
    assertThatThrownBy(() -> load("in/*", "")).hasMessageContainingAll("in/c", "set \"format\"");
    assertThat(load("in/*", "FORMAT=jsonl NAME_COLUMN=f"))
        .isEqualTo("['n BIGINT, f VARCHAR'] [1,'a.jsonl'] [2,'b.ndjson'] [3,'c']");
    assertThatThrownBy(() -> load("in/*", "FORMAT=jsonl NAME_COLUMN=N"))
        .hasMessageContaining("have a column \"N\" already");

    Files.move(dir.resolve("in/c"), dir.resolve("in/c.csv"));
    assertThatThrownBy(() -> load("in/*", "")).hasMessageContaining("different formats");
  }

  @Test
  void everyColumnCanBeText() throws Exception {
    write("a.csv", "a,b,c,n~1.50,2026-01-01,NA,1~ 2,,1e3,2");
    assertThat(load("a.csv", "v2 types=*:text+n:integer"))
        .isEqualTo(
            "['a VARCHAR, b VARCHAR, c VARCHAR, n INTEGER'] ['1.50','2026-01-01','NA',1] [' 2',null,'1e3',2]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"parquet", "csv", "json"})
  void partitionedDirectoryOfDuckDbIsReadBack(String format) throws Exception {
    String rows =
        """
        select i as n, date '2026-01-30' + (i % 3)::int as day, i % 2 - 1 as k,
          ['a b+c', 'x/y=z%41', 'Köln', null][1 + i % 4] as city from range(12000) r(i)
        """;
    copies.sql(
        MEMORY,
        "copy (%s) to '%s' (format %s, partition_by (day, k, city))"
            .formatted(rows, dir.resolve("lake"), format));

    load("lake", "HIVE=true", Mode.REPLACE);

    assertThat(copies.sql(URL, "select column_type from (describe t)").toString())
        .isEqualTo("[[\"BIGINT\"], [\"DATE\"], [\"BIGINT\"], [\"VARCHAR\"]]");
    assertThat(copies.sql(URL, "from t order by n")).isEqualTo(copies.sql(MEMORY, rows));
  }

  @Test
  void partsMayGainAColumnAndPartitionsStayDistinct() throws Exception {
    parquet("s/zip=01/a.parquet", "select 1 n");
    parquet("s/zip=1/a.parquet", "select 2 n, 7 m");

    assertThat(load("s/", "HIVE=true"))
        .isEqualTo("['n INTEGER, m INTEGER, zip VARCHAR'] [1,null,'01'] [2,7,'1']");
  }

  @Test
  void onlyCommittedPartsAreRead() throws Exception {
    parquet("s/m=01/part-0000.snappy.parquet", "select 1 n, 7 m");
    parquet("s/m=02/part-0001.snappy.parquet", "select null::text n where false");
    parquet("s/m=__HIVE_DEFAULT_PARTITION__/000000_0", "select 2 n, 7 m");
    parquet("s/_temporary/0/m=03/part-0002.parquet", "select 3 n, 7 m");
    for (String name : List.of("_SUCCESS", "m=01_$folder$", "m=01/part-0003")) {
      write("s/" + name, "");
    }
    write("s/m=01/.part-0000.snappy.parquet.crc", "crc");

    assertThat(load("s/", "HIVE=true")).isEqualTo("['n INTEGER, m BIGINT'] [1,1] [2,null]");
    assertThat(load("s/m=01/", "HIVE=true types=m:text"))
        .isEqualTo("['n INTEGER, m VARCHAR'] [1,'01']");
    assertThatThrownBy(() -> load("s/", "HIVE=true columns=n")).hasMessageContaining("Parquet");
    load("s/**/*.parquet", "");
    assertThat(copies.log()).contains("Warning", "not committed").doesNotContain("directory names");

    parquet("s/part-9.parquet", "select 9 n");
    assertThatThrownBy(() -> load("s/", "HIVE=true")).hasMessageContaining("conflict");
  }

  @Test
  void lostPartitionColumnsAreAWarning() throws Exception {
    write("s/day=2026-01-01/a.csv", "n~1");
    assertThat(load("s/**/*.csv", "")).isEqualTo("['n BIGINT'] [1]");
    assertThat(copies.log()).contains("Warning", "\"day\"");
    load("s/**/*.csv", "HIVE=false");
    assertThat(copies.log()).doesNotContain("Warning");
    load("s/day=2026-01-01/*.csv", "");
    assertThat(copies.log()).doesNotContain("Warning");
  }

  @ParameterizedTest
  @CsvSource({
    "s/k=1/a.parquet, s/_delta_log/0.json, s/k=1/*.parquet, Delta",
    "s/a.parquet, s/.hoodie/hoodie.properties, s/, Hudi",
    "s/data/k=1/a.parquet, s/metadata/v1.metadata.json, s/data/, Iceberg",
    "s/data/a.parquet, s/metadata/v1.metadata.json, s/, Iceberg",
    "s/a.parquet, s/_spark_metadata/0, s/*.parquet, Spark stream"
  })
  void tableWithALogIsRejected(String part, String log, String pattern, String name)
      throws Exception {
    parquet(part, "select 1 n");
    write(log, "{}");
    assertThatThrownBy(() -> load(pattern, "HIVE=true")).hasMessageContaining(name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          csv     | ''           | id;day~1;2026-01-01                   | true
          csv     | '\ufeff'     | id;day~1;2026-01-01                   | true
          csv     | ~ ~          | id;day~1;2026-01-01                   | true
          csv     | id;day~      | id;day~1;2026-01-01                   | false
          json    | ''           | [{"id":1,"day":"2026-01-01"}]         | true
          json    | [ ]          | [{"id":1,"day":"2026-01-01"}]         | false
          jsonl   | ''           | {"id":1,"day":"2026-01-01"}           | true
          """)
  void anEmptyFileIsAnEmptyDay(String kind, String empty, String full, boolean warns)
      throws Exception {
    write("0." + kind, empty);
    write("1." + kind, full);
    copies.params = Map.of("window_date", "2026-01-01");
    for (Mode mode : Mode.values()) {
      copies.sql(URL, "drop table if exists t");
      load("0." + kind, "", mode);
      boolean creates = mode == Mode.REPLACE && empty.startsWith("id");
      assertThat(copies.sql(URL, "from (show tables) where name = 't'")).hasSize(creates ? 1 : 0);

      load("*." + kind, "", mode);
      assertThat(copies.table(URL)).isEqualTo("['id BIGINT, day DATE'] [1,'2026-01-01']");
      // JSON lines have no other way to say that there are no rows.
      boolean suspect = warns && !kind.equals("jsonl");
      assertThat(copies.log().contains("0." + kind + " is blank")).isEqualTo(suspect);

      boolean removes = mode == Mode.REPLACE || mode == Mode.WINDOW;
      if (removes && suspect) {
        assertThatThrownBy(() -> load("0." + kind, "", mode)).hasMessageContaining("allow-empty");
        assertThatThrownBy(() -> load("*." + kind, "", mode)).hasMessageContaining("0." + kind);
        assertThat(copies.table(URL)).endsWith("[1,'2026-01-01']");
      }
      load("0." + kind, removes && suspect ? "ALLOW_EMPTY=true" : "", mode);
      assertThat(copies.log().contains("0." + kind + " is blank")).isEqualTo(suspect && !removes);
      assertThat(copies.log().contains("has no content")).isEqualTo(removes && warns);
      assertThat(copies.table(URL))
          .isEqualTo("['id BIGINT, day DATE']" + (removes ? "" : " [1,'2026-01-01']"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.csv", "a.csv.gz", "a.json", "a.xlsx", "a.parquet", "a.zip"})
  void aFileWithoutBytesIsAWarningUnlessTheJobAllowsIt(String name) throws Exception {
    write(name, "");
    copies.sql(URL, "create table t as select 1 id");
    load(name, "", Mode.APPEND);
    assertThat(copies.warnings()).singleElement().asString().contains(name + " is blank");
    load(name, "ALLOW_EMPTY=true", Mode.APPEND);
    assertThat(copies.warnings()).isEmpty();
  }

  @Test
  void noFileAnEmptyListAndAnEmptyFrameAreEmptyDays() throws Exception {
    // A footer with a version, a schema of only its root, and no rows or row groups.
    Files.write(
        place("a.parquet"),
        HexFormat.of()
            .parseHex("50415231" + "1504191c4801731500001600190c00" + "0f00000050415231"));
    copies.sql(URL, "create table t as select 1 id");

    load("a.parquet", "", Mode.MERGE);
    assertThat(copies.warnings()).isEmpty();
    load("[]", "", Mode.MERGE);
    assertThat(copies.warnings()).isEmpty();
    write("a.csv", "");
    load("a.csv", "names=id", Mode.MERGE);
    assertThat(copies.warnings()).isEmpty();
    load("in/*.csv", "ALLOW_EMPTY=true TIME_COLUMN=at", Mode.MERGE);

    assertThat(copies.table(URL)).isEqualTo("['id INTEGER'] [1]");
    assertThatThrownBy(() -> load("in/*.csv", "", Mode.MERGE)).hasMessageContaining("no file");
  }

  @Test
  void zerosAreNoEmptyDay() throws Exception {
    Files.write(place("a.csv"), new byte[100]);
    assertThatThrownBy(() -> load("a.csv", "")).hasMessageContaining("is not UTF-8 text");
  }

  @Test
  void advisedSkipIsTheNumberOfTitles() throws Exception {
    Random random = new Random(Long.getLong("signalbox.seed", 115));
    int advised = 0;
    for (int round = 0; round < 80; round++) {
      int width = 3 + random.nextInt(3);
      List<String> lines = new ArrayList<>();
      for (int title = random.nextInt(3); title >= 0; title--) {
        lines.add("Title" + (random.nextBoolean() ? "" : ",".repeat(width - 1)));
      }
      int titles = lines.size();
      lines.add((random.nextBoolean() ? "" : "place") + ",a,b,c,d".substring(0, 2 * width - 2));
      int rows = 2 + random.nextInt(8);
      for (int row = 0; row < rows; row++) {
        StringBuilder line = new StringBuilder("r" + row);
        for (int at = 1; at < width; at++) {
          line.append(',').append(List.of("*", "*", "12", "7", "").get(random.nextInt(5)));
        }
        lines.add(line.toString());
      }
      write("a.csv", String.join("~", lines));
      try {
        load("a.csv", "");
      } catch (Exception e) {
        Matcher skip = Pattern.compile("skip: (\\d+)").matcher(e.getMessage());
        assertThat(skip.find() ? skip.group(1) : "" + titles)
            .as("%s", lines)
            .isEqualTo("" + titles);
        advised += skip.find(0) ? 1 : 0;
        load("a.csv", "skip=" + titles);
      }
      assertThat(copies.sql(URL, "from t")).as("%s", lines).hasSize(rows);
    }
    assertThat(advised).isPositive();
  }

  @Test
  void theLogSaysWhyTwoSpellingsAreText() throws Exception {
    write("a.csv", "k,rain~a,0.0~b,0.00");
    load("a.csv", "");
    assertThat(copies.log()).contains("\"rain\" is text, because \"0.00\" also occurs");
  }

  @Test
  void aDateColumnTakesADayThatEqualsItsMonth() throws Exception {
    copies.sql(URL, "create table t (day date)");
    write("a.csv", "day~02/02/2026");
    load("a.csv", "v2", Mode.APPEND);
    assertThat(copies.table(URL)).isEqualTo("['day DATE'] ['2026-02-02']");
    write("a.csv", "day~02/03/2026");
    assertThatThrownBy(() -> load("a.csv", "v2", Mode.APPEND)).hasMessageContaining("date-format");
  }
}
