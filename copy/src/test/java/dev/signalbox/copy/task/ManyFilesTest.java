package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Patterns, JSON arrays and written workbooks. */
@Tag("slow")
class ManyFilesTest {
  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() {
    copies = new Copies(dir);
  }

  @AfterEach
  void close() throws Exception {
    copies.close();
  }

  private List<String> load(String extension, String... contents) throws Exception {
    for (int at = 0; at < contents.length; at++) {
      Files.writeString(dir.resolve(at + extension), contents[at].replace('\'', '"'));
    }
    String url = "sqlite:" + dir.resolve("target.db");
    copies.load("*" + extension, url, "t", Mode.REPLACE);
    return copies.sql(url, "select * from t").stream().map(row -> row.replace('"', '\'')).toList();
  }

  @Test
  void columnsAreMatchedByNameAndTypedByAllFiles() throws Exception {
    assertThat(load(".csv", "id,zip\n1,10115\n", "id,zip\n", "\ufeffZIP,id\r\n01234,2"))
        .containsExactly("[1,'10115']", "[2,'01234']");
    assertThat(load(".json", "[]", "[\n {'id': 1}\n]", "{'id': 2, 'tags': [1.10]}\n{'id': 3}"))
        .containsExactly("[1,null]", "[2,'[1.10]']", "[3,null]");
    copies.export(Copies.MEMORY, "select 1 as a, 'x' as b", "1.parquet");
    copies.export(Copies.MEMORY, "select 'y' as b, 2 as a", "2.parquet");
    assertThat(load(".parquet")).containsExactly("[1,'x']", "[2,'y']");
  }

  @Test
  void aFileMayHaveANewColumn() throws Exception {
    assertThat(load(".csv", "id\n1\n", "id,a\n2,y\n")).containsExactly("[1,null]", "[2,'y']");
    assertThat(load(".csv", "id,a\n1,x\n", "id\n2\n")).containsExactly("[1,'x']", "[2,null]");
    assertThat(copies.log()).containsPattern("Warning.*1.csv lacks columns");
  }

  @Test
  void aFileThatDoesNotFitIsNamed() throws Exception {
    assertThatThrownBy(() -> load(".csv")).hasMessageContaining("no file matches");
    assertThatThrownBy(() -> load(".csv", "id,a\n1,x\n", "id,a\n2,y,z\n"))
        .hasMessageContaining("1.csv: line 2");
    assertThatThrownBy(() -> load(".csv", "id,a\n1,x\n", "id,b\n2,y\n"))
        .hasMessageContaining("1.csv: it has the columns [id, b]");
    assertThatThrownBy(() -> load(".json", "[{'a': 1}]", "[{'a': 2},"))
        .hasMessageContaining("1.json: line 1 is not valid JSON");
    copies.export(Copies.MEMORY, "select 9007199254740993 as a", "1.parquet");
    copies.export(Copies.MEMORY, "select 0.5::double as a", "2.parquet");
    assertThatThrownBy(() -> load(".parquet"))
        .hasMessageContainingAll("1.parquet", "2.parquet", "different columns");
  }

  /** An empty result is a rejection. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          1 a => 2 a, 'x' b => [1,null] [2,'x']
          1 a, null::int b => 2 a, 'x' b => [1,null] [2,'x']
          date '2026-01-31' a => null::int a => ['2026-01-31'] [null]
          null::int a => null::varchar a => [null] [null]
          1 a => 0.5::double A => [1.0] [0.5]
          1::int a => 9007199254740993 a => [1] [9007199254740993]
          {'x': 1} a => {'x': 2, 'y': 3} a => ['{\\'x\\':1,\\'y\\':null}'] ['{\\'x\\':2,\\'y\\':3}']
          {'x': 9007199254740993} a => {'x': 0.5::double} a => ``
          1 a, 1 b => 2 a, 2 c => ``
          1 a => true a => ``
          1 a => 'x' a => ``
          timestamp '2026-01-31' a => timestamptz '2026-01-31' a => ``
          """)
  void parquetColumnsAreMatchedByNameAndWidenedWithoutLoss(String one, String two, String rows)
      throws Exception {
    String copy = "copy (select %s) to '%s'";
    copies.sql(Copies.MEMORY, copy.formatted(one, dir.resolve("1.parquet")));
    copies.sql(Copies.MEMORY, copy.formatted(two, dir.resolve("2.parquet")));
    if (rows.isEmpty()) {
      assertThatThrownBy(() -> load(".parquet")).hasMessageContaining("different columns");
    } else {
      assertThat(String.join(" ", load(".parquet"))).isEqualTo(rows);
    }
  }

  @Test
  void aNewerParquetFileThatLacksAColumnIsAWarning() throws Exception {
    copies.export(Copies.MEMORY, "select 1 as a, 'x' as b", "1.parquet");
    copies.export(Copies.MEMORY, "select 2 as a", "2.parquet");
    assertThat(load(".parquet")).containsExactly("[1,'x']", "[2,null]");
    assertThat(copies.log()).containsPattern("Warning.*2.parquet lacks columns");
  }

  @Test
  void aListInsideAnObjectMustBeNamed() throws Exception {
    assertThatThrownBy(
            () -> load(".json", "{'n': [2], 'data': {'rows': [{'a': 1}, {'a': 2}]}, 'z': 0}"))
        .hasMessageContaining("items: data.rows");
    copies.format = FileFormat.NONE.withSheet("data.rows");
    assertThat(load(".json")).containsExactly("[1]", "[2]");
  }

  @Test
  void textInAWorkbookStaysText() throws Exception {
    copies.export(
        Copies.MEMORY,
        "select '=1+1' as a, '007' as b, ' <x> ' as c, 9007199254740993 as d, 2 as e, date '2026-01-31' as f from range(2500)",
        "a.xlsx");

    try (ZipFile zip = new ZipFile(dir.resolve("a.xlsx").toFile())) {
      assertThat(zip.getInputStream(zip.getEntry("xl/worksheets/sheet1.xml")))
          .asString(StandardCharsets.UTF_8)
          .contains("9007199254740993</t>", "<v>2</v>")
          .doesNotContain("<f>");
    }
    assertThat(load(".xlsx"))
        .hasSize(2_500)
        .containsOnly("['=1+1','007',' <x> ','9007199254740993',2,'2026-01-31']");
  }

  @Test
  void aJsonFileMayHaveAByteOrderMarkOrNoRows() throws Exception {
    copies.format = FileFormat.NONE.withTypes(Map.of("a", "integer"));
    assertThat(load(".json", "[]")).isEmpty();
    assertThat(load(".json", "\ufeff[{'a': 1}]")).containsExactly("[1]");
  }
}
