package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats that a task can load, and what a new table gets from each. */
class FilesTest {
  private static final String URL = "default";
  private static final String MAIN =
      "xmlns='http://schemas.openxmlformats.org/spreadsheetml/2006/main'";
  private static final String LINKS =
      "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

  @TempDir Path dir;
  private Copies copies;
  private String afterRows = "";
  private String afterSheets = "";

  @BeforeEach
  void open() {
    copies = new Copies(dir);
  }

  @AfterEach
  void close() {
    copies.close();
  }

  /** Loads the file into a new table, and returns its column types and rows. */
  private String load(String file) throws Exception {
    copies.sql(URL, "drop table if exists t");
    copies.load(file, URL, "t", Mode.REPLACE);
    return String.join(
            " ",
            copies.sql(
                URL,
                "select string_agg(column_name || ' ' || column_type, ', ') from (describe t); from t"))
        .replace('"', '\'');
  }

  private String load(String file, String text) throws Exception {
    Files.writeString(dir.resolve(file), text.replace('/', '\n').replace('\'', '"'));
    return load(file);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          a.csv => code/1.1/1.10 => ['code VARCHAR'] ['1.1'] ['1.10']
          a.jsonl => {'p':2.5}/{'p':2.50} => ['p DOUBLE'] [2.5] [2.5]
          a.tsv => k/'Big' deal => ['k VARCHAR'] ['\\'Big\\' deal']
          a.csv => price/0.10/0.20 => ['price DECIMAL(15,2)'] [0.10] [0.20]
          a.csv => k;n;x/a;12.000;1,5/b;950;2 => ['k VARCHAR, n BIGINT, x DOUBLE'] ['a',12000,1.5] ['b',950,2.0]
          a.csv => Stock//k;n/a;3 => ['k VARCHAR, n BIGINT'] ['a',3]
          a.csv => region,2025,2026/north,3,4 => ['region VARCHAR, 2025 BIGINT, 2026 BIGINT'] ['north',3,4]
          a.csv => 'k','n'/'','3'/'b','' => ['k VARCHAR, n BIGINT'] ['',3] ['b',null]
          a.csv => phone;ip/030 123 456;192.168.100.200/123 456;172.116.100.100 => ['phone VARCHAR, ip VARCHAR'] ['030 123 456','192.168.100.200'] ['123 456','172.116.100.100']
          a.tsv => k\tn/'Big' deal\t1 => ['k VARCHAR, n BIGINT'] ['\\'Big\\' deal',1]
          a.jsonl => {'id':1,'zip':'10115'}//{'id':2,'tags':[1.50],'on':true} => ['id BIGINT, zip VARCHAR, tags JSON, on BOOLEAN'] [1,'10115',null,null] [2,null,[1.50],true]
          """)
  void newTableGetsTypesInferredFromTheText(String file, String text, String table)
      throws Exception {
    assertThat(load(file, text)).isEqualTo(table);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          a.csv => k;n/a;12.000/b;950 => "12.000" can mean 12.000 or 12000. Set "decimal"
          a.csv => k,n/a,12.000/b,950 => "12.000" can mean 12.000 or 12000. Set "decimal"
          a.csv => k,n/a,'1,5' => "1,5" can be a number or text. Set "decimal"
          a.csv => bolt,3/nut,4 => line 1 looks like a row, and not like column names. Set "names"
          a.csv => 1,Ann,NA/2,Bob,5 => line 1 looks like a row
          a.csv => Ann,01067/Bob,01069 => line 1 looks like a row
          a.csv => Ann,31.01.2026/Bob,01.02.2026 => line 1 looks like a row
          a.csv => Exported by,Ann/id,qty/1,5/2,6 => line 1 or line 2 can have the column names
          a.tsv => sizes\tkg/1,2\t1.250 => "1.250" can mean 1.250 or 1250
          a.tsv => id\tn/1\t'/2\tb/3\t' => quotes can enclose several lines
          a.csv => name/Smith, J/Doe, A => Set "skip: 1"
          a.csv => k;price, net/a;1,5 => Set "delimiter"
          a.csv => ,n/0,5 => pass index=False
          a.csv => n,N/1,2 => two columns are named "N"
          a.csv => k,n/'a,1 => line 2: a quote is not closed
          a.jsonl => {'a':1}/[1] => line 2 is not a JSON object
          a.jsonl => {'a':1,'a':2} => line 1 is not one JSON object
          a.jsonl => {'a':1,'A':2} => the keys "a" and "A" differ only in case
          a.xlsx => k,n => is not an .xlsx workbook
          """)
  void ambiguousFileIsRejectedWithASuggestedFix(String file, String text, String message) {
    assertThatThrownBy(() -> load(file, text)).hasMessageContainingAll("SB-COPY-400", message);
  }

  @Test
  void formatOptionsResolveAmbiguousFiles() throws Exception {
    copies.format =
        new FileFormat(
            ";",
            "windows-1252",
            ",",
            List.of("%d.%m.%y"),
            1,
            List.of("zip", "n", "seen", "city"),
            Map.of("ZIP", "text", "n", "decimal(9,1)"),
            "");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(dir.resolve("a.csv.gz")))) {
      out.write(
          "\"Title\n10115;12.000;1.2.26 9:30;Köln\n".getBytes(Charset.forName("windows-1252")));
    }
    assertThat(load("a.csv.gz"))
        .isEqualTo(
            "['zip VARCHAR, n DECIMAL(9,1), seen TIMESTAMP, city VARCHAR'] ['10115',12000.0,'2026-02-01T09:30:00','Köln']");
  }

  @Test
  void truncatedArchiveLoadsNothing() throws Exception {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(("n\n" + "1234567\n".repeat(100_000)).getBytes(StandardCharsets.UTF_8));
    }
    Files.write(dir.resolve("a.csv.gz"), Arrays.copyOf(packed.toByteArray(), packed.size() - 20));
    assertThatThrownBy(() -> load("a.csv.gz")).hasMessageContaining("damaged or incomplete");
    assertThat(copies.sql(URL, "show tables")).isEmpty();
  }

  @Test
  void workbookGivesTheValuesThatItsCellsShow() throws Exception {
    workbook(
        text("B1", "Stock"),
        text("B3", "zip")
            + text("C3", "price")
            + text("D3", "day")
            + text("E3", "clock")
            + text("F3", "ok"),
        "<c r='B4' s='3'><v>1067</v></c><c r='C4'><f>1.1*1</f><v>1.1000000000000001</v></c>"
            + "<c r='D4' s='1'><v>46053</v></c><c r='E4' s='2'><v>0.60416666666666663</v></c><c r='F4' t='b'><v>1</v></c>");
    assertThatThrownBy(() -> load("a.xlsx"))
        .hasMessageContainingAll("\"Data\", \"Notes\"", "Set \"sheet\"");
    copies.format = FileFormat.NONE.withSheet("data");
    assertThat(load("a.xlsx"))
        .isEqualTo(
            "['zip VARCHAR, price DOUBLE, day DATE, clock TIME, ok BOOLEAN'] ['01067',1.1,'2026-01-31','14:30:00',true]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<c r='A2' t='e'><f>1/0</f><v>#DIV/0!</v></c>",
        "<c r='A2'><f>1+1</f><v></v></c>",
        "<c r='A2'><f>1+1</f></c>"
      })
  void cellWithoutAValueIsRejected(String cell) throws Exception {
    workbook(text("A1", "n"), cell);
    copies.format = FileFormat.NONE.withSheet("Data");
    assertThatThrownBy(() -> load("a.xlsx"))
        .hasMessageContaining("line 2, column \"n\": the cell has no value");
  }

  @Test
  void generatedWorkbookIsReadAsASpreadsheetWouldShowIt() throws Exception {
    copies.format = FileFormat.NONE.withSheet("Data");
    afterRows = "<mergeCells><mergeCell ref='A2:A3'/></mergeCells>";
    workbook(
        text("A1", "region") + text("B1", "note"),
        text("A2", "north") + text("B2", "a_x0009_b"),
        text("B3", "c_x005F_x0020_d"));

    assertThat(load("a.xlsx")).endsWith("['north','a\\tb'] ['north','c_x0020_d']");
    assertThat(copies.log()).contains("merged");

    afterSheets = "<calcPr fullCalcOnLoad='1'/>";
    workbook(text("A1", "n"), "<c r='A2'><f>1+1</f><v>0</v></c>");
    assertThatThrownBy(() -> load("a.xlsx")).hasMessageContaining("the cell has no value");
    workbook(text("A1", "n"), "<c r='A2' t='d'><v>2026-01-31</v></c>");
    assertThatThrownBy(() -> load("a.xlsx")).hasMessageContainingAll("SB-COPY-400", "ISO 8601");
  }

  private void reload(String file, String text, Mode mode) throws Exception {
    Files.writeString(dir.resolve(file), text.replace('/', '\n'));
    copies.load(file, URL, "t", mode);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Exported,today/name,city/b,y", "b,y/c,z"})
  void headerThatMatchesNoTableColumnIsRejected(String second) throws Exception {
    load("a.csv", "name,city/a,x");

    assertThatThrownBy(() -> reload("a.csv", second, Mode.REPLACE))
        .hasMessageContainingAll("none of the table's columns", "\"skip\"");
    assertThat(copies.sql(URL, "select name from t")).containsExactly("[\"a\"]");
  }

  @Test
  void emptyColumnGetsItsTypeFromALaterFile() throws Exception {
    load("a.csv", "zip,n/01067,");
    reload("a.csv", "zip,n/10115,9.50", Mode.REPLACE);

    assertThat(copies.log()).contains("\"zip\" (BIGINT) is stored as text");
    assertThat(copies.sql(URL, "from t")).containsExactly("[\"10115\",9.50]");
  }

  @Test
  void emptyJsonLinesHaveTheColumnsOfTheTable() throws Exception {
    load("a.jsonl", "{'n':1}");
    reload("a.jsonl", "", Mode.APPEND);
    assertThat(copies.sql(URL, "select n from t")).containsExactly("[1]");

    reload("a.jsonl", "/", Mode.REPLACE);
    assertThat(copies.sql(URL, "select n from t")).isEmpty();
  }

  private static String text(String cell, String text) {
    return "<c r='" + cell + "' t='inlineStr'><is><t>" + text + "</t></is></c>";
  }

  private void workbook(String... rows) throws IOException {
    String sheet = "<worksheet " + MAIN + "><sheetData>%s</sheetData>" + afterRows + "</worksheet>";
    Map<String, String> parts =
        Map.of(
            "[Content_Types].xml",
            "<Types xmlns='http://schemas.openxmlformats.org/package/2006/content-types'><Override PartName='/xl/workbook.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml'/><Override PartName='/xl/styles.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml'/></Types>",
            "xl/workbook.xml",
            "<workbook %s xmlns:r='%s'><sheets><sheet name='Data' sheetId='1' r:id='a'/><sheet name='Notes' sheetId='2' r:id='b'/></sheets>%s</workbook>"
                .formatted(MAIN, LINKS, afterSheets),
            "xl/_rels/workbook.xml.rels",
            "<Relationships xmlns='http://schemas.openxmlformats.org/package/2006/relationships'><Relationship Id='a' Target='a.xml'/><Relationship Id='b' Target='b.xml'/></Relationships>",
            "xl/styles.xml",
            "<styleSheet "
                + MAIN
                + "><numFmts><numFmt numFmtId='164' formatCode='00000'/></numFmts><cellXfs><xf numFmtId='0'/><xf numFmtId='14'/><xf numFmtId='20'/><xf numFmtId='164'/></cellXfs></styleSheet>",
            "xl/a.xml",
            sheet.formatted(
                Stream.of(rows)
                    .map(cells -> "<row r='" + cells.charAt(7) + "'>" + cells + "</row>")
                    .collect(Collectors.joining())),
            "xl/b.xml",
            sheet.formatted("<row r='1'>" + text("A1", "note") + "</row>"));
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(dir.resolve("a.xlsx")))) {
      for (Map.Entry<String, String> part : parts.entrySet()) {
        zip.putNextEntry(new ZipEntry(part.getKey()));
        zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  @Test
  void parquetDurationKeepsItsUnit() throws Exception {
    Schema schema =
        new Schema(List.of(Field.nullable("took", new ArrowType.Duration(TimeUnit.MILLISECOND))));
    copies.sql(
        MEMORY,
        "copy (select 1500::bigint took) to '%s' (kv_metadata {'ARROW:schema': '%s'})"
            .formatted(
                dir.resolve("a.parquet"),
                Base64.getEncoder().encodeToString(schema.serializeAsMessage())));
    assertThat(load("a.parquet")).isEqualTo("['took INTERVAL'] ['PT1.5S']");
  }
}
