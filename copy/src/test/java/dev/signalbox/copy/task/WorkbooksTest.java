package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.JobOrigin;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In a sheet's text, ~ ends a row and | a cell. A cell is a number, a text, or its XML from the
 * attributes on. The words after ^ are merged ranges.
 */
class WorkbooksTest {
  private static final String URL = "default";
  private static final String MAIN =
      "xmlns='http://schemas.openxmlformats.org/spreadsheetml/2006/main'";
  private static final String LINKS =
      "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

  @TempDir Path dir;
  private Copies copies;
  private final Map<String, String> parts = new HashMap<>();

  @BeforeEach
  void open() {
    copies = new Copies(dir);
    parts.put(
        "[Content_Types].xml",
        "<Types xmlns='http://schemas.openxmlformats.org/package/2006/content-types'><Override PartName='/xl/styles.xml' ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml'/></Types>");
    parts.put(
        "xl/workbook.xml",
        "<workbook %s xmlns:r='%s'><sheets><sheet name='Data' sheetId='1' r:id='a'/><sheet name='Notes' sheetId='2' r:id='b'/></sheets></workbook>"
            .formatted(MAIN, LINKS));
    parts.put(
        "xl/_rels/workbook.xml.rels",
        "<Relationships><Relationship Id='a' Target='sheets/a.xml'/><Relationship Id='b' Target='/xl/b.xml'/></Relationships>");
    parts.put("xl/b.xml", sheet(""));
    parts.put(
        "xl/styles.xml",
        Stream.of(0, 14, 20, 164, 27, 31, 55, 57, 58, 32, 165)
            .map(id -> "<xf numFmtId='" + id + "'/>")
            .collect(
                Collectors.joining(
                    "",
                    "<styleSheet><numFmts><numFmt numFmtId='164' formatCode='00000'/><numFmt numFmtId='165' formatCode='[&lt;=99999]00000;00000\\-0000'/></numFmts><cellXfs>",
                    "</cellXfs></styleSheet>")));
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private static String sheet(String text) {
    String[] pieces = text.split(" \\^", -1);
    StringBuilder xml = new StringBuilder("<worksheet " + MAIN + "><sheetData>");
    int row = 0;
    for (String cells : pieces[0].split("~", -1)) {
      xml.append("<row r='").append(++row).append("'>");
      for (String cell : cells.split("\\|", -1)) {
        String form =
            cell.contains(">")
                ? "<c %s</c>"
                : cell.isEmpty()
                    ? "<c/>%s"
                    : cell.matches("[\\d.]+")
                        ? "<c><v>%s</v></c>"
                        : "<c t='inlineStr'><is><t>%s</t></is></c>";
        xml.append(form.formatted(cell));
      }
      xml.append("</row>");
    }
    xml.append("</sheetData><mergeCells>");
    Stream.of(pieces).skip(1).forEach(range -> xml.append("<mergeCell ref='" + range + "'/>"));
    return xml + "</mergeCells></worksheet>";
  }

  private String load(String keys, String text) throws Exception {
    copies.sql(URL, "drop table if exists t");
    return load(keys, text, Mode.REPLACE);
  }

  private String load(String keys, String text, Mode mode) throws Exception {
    save(text);
    copies.format = LoadSettings.of(keys);
    copies.load("a.xlsx", URL, "t", mode);
    return copies.table(URL);
  }

  private void save(String text) throws Exception {
    parts.put("xl/sheets/a.xml", sheet(text));
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(dir.resolve("a.xlsx")))) {
      for (Map.Entry<String, String> part : parts.entrySet()) {
        zip.putNextEntry(new ZipEntry(part.getKey()));
        zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          v1 => |Stock~~|zip|price|ok~|s='3'><v>1067</v>|><f>1.1*1</f><v>1.1000000000000001</v>|t='b'><v>1</v> => ['zip VARCHAR, price DOUBLE, ok BOOLEAN'] ['01067',1.1,true] => header is on line 3
          v1 => d|t~s='1'><v>46053</v>|s='2'><v>0.60416666666666663</v> => ['d DATE, t TIME'] ['2026-01-31','14:30:00'] => Copied
          v1 => d|t~s='4'><v>46053</v>|s='9'><v>0.5</v>~s='6'><v>46053</v>|s='6'><v>0.5</v>~s='5'><v>46053</v>~s='7'><v>46053</v>~s='8'><v>46054</v> => ['d DATE, t TIME'] ['2026-01-31','12:00:00'] ['2026-01-31','12:00:00'] ['2026-01-31',null] ['2026-01-31',null] ['2026-02-01',null] => Copied
          v1 => d|t~t='d'><v>2026-01-31</v>|t='d'><v>2026-01-31T14:30:00Z</v> => ['d DATE, t TIMESTAMP'] ['2026-01-31','2026-01-31T14:30:00'] => Copied
          v1 => k|n~a|t='str'><f>""</f><v/>~b|t='str'><v></v>~c|5 => ['k VARCHAR, n BIGINT'] ['a',null] ['b',null] ['c',5] => Copied
          v1 => k|n~a|t='e'><f>1/0</f><v>#DIV/0!</v>~b|5 => ['k VARCHAR, n BIGINT'] ['a',null] ['b',5] => Warning: the error "#DIV/0!" in column "n"
          v1 => k|d~a|s='1'><v>60</v>~b|s='1'><v>61</v> => ['k VARCHAR, d DATE'] ['a',null] ['b','1900-03-01'] => Warning: the error "1900-02-29"
          types=n:text => k|n~a|t='e'><v>#N/A</v> => ['k VARCHAR, n VARCHAR'] ['a','#N/A'] => Copied
          v1 => region|note~north|a_x0009_b~|c_x005F_x0020_d ^A2:A3 => ['region VARCHAR, note VARCHAR'] ['north','a\\tb'] ['north','c_x0020_d'] => merged across rows
          v1 => order|item|fee|shop_id~7|a|4|9~|b ^A2:A3 ^C2:C3 ^D2:D3 => ['order BIGINT, item VARCHAR, fee BIGINT, shop_id BIGINT'] [7,'a',4,9] [7,'b',null,9] => "fee" are only in the first
          merged=fee:once+order:repeat => fee|item|order~4|a|7~|b ^A2:A3 ^C2:C3 => ['fee BIGINT, item VARCHAR, order BIGINT'] [4,'a',7] [null,'b',7] => Copied
          v1 => shop|Q1||Q2~|in|out|in|out~a|1|2|3|4 ^A1:A2 ^B1:C1 ^D1:E1 => ['shop VARCHAR, Q1 in BIGINT, Q1 out BIGINT, Q2 in BIGINT, Q2 out BIGINT'] ['a',1,2,3,4] => joined from lines 1 and 2
          v1 => name||pay~Ann|Lee|2000~Bo|Li|5 ^A1:B1 => ['name VARCHAR, column_2 VARCHAR, pay BIGINT'] ['Ann','Lee',2000] ['Bo','Li',5] => no name
          v1 => k|n~~a|1 ^A1:A2 ^B1:B2 => ['k VARCHAR, n BIGINT'] ['a',1] => header is on line 2
          v1 => k|n~a|1||check => ['k VARCHAR, n BIGINT, column_3 VARCHAR, column_4 VARCHAR'] ['a',1,null,'check'] => no name
          v1 => id|n~1|1~~Source: Ann => ['id VARCHAR, n BIGINT'] ['1',1] ['Source: Ann',null] => set "footer: 1"
          v2 => id|n~1|1~~Source: Ann~In euros => ['id BIGINT, n BIGINT'] [1,1] => look like notes, and are skipped
          range=B2:C3 => a|b|c|d~1|k|n|2~3|x|4|5~6|y|7|8 => ['k VARCHAR, n BIGINT'] ['x',4] => Copied
          range=A2:B names=k+n => title~|1|x~|2 => ['k VARCHAR, n BIGINT'] [null,1] [null,2] => Copied
          types=n:decimal(5,2) => n~3.3000000000000003~0.66666666666666663 => ['n DECIMAL(5,2)'] [3.30] [0.67] => are rounded
          v2 => zip~s='10'><v>10011234</v> => ['zip BIGINT'] [10011234] => Warning: "010011234" in column "zip"
          types=zip:text => zip~s='10'><v>10011234</v>~s='10'><v>1067</v>~s='10'><v>10115</v> => ['zip VARCHAR'] ['010011234'] ['01067'] ['10115'] => Copied
          v2 => k|n~a|1~b|2~c|><f>SUBTOTAL(9,B2:B3)</f><v>2</v> => ['k VARCHAR, n BIGINT'] ['a',1] ['b',2] ['c',2] => Warning: line 4 looks like the sum
          footer=1 => k|n~c|><f>SUM($B$3:$B$4)</f><v>3</v>~a|1~b|2~End => ['k VARCHAR, n BIGINT'] ['c',3] ['a',1] ['b',2] => Warning: line 2 looks like the sum
          columns=k => k|n~a|><f>1+1</f> => ['k VARCHAR'] ['a'] => Copied
          """)
  void sheetLoadsAndTheLogSaysHow(String keys, String text, String table, String note)
      throws Exception {
    assertThat(load(keys, text)).isEqualTo(table);
    assertThat(copies.log()).contains(note);
  }

  @Test
  void formulasWithinARowAndRunningTotalsAreNoSumRows() throws Exception {
    load(
        "v2",
        "a|b|c~1|><f>SUM(A$2:A2)</f><v>1</v>|><f>SUM(A2:B2)</f><v>2</v>~5|><f>SUM(A$2:A3)</f><v>6</v>|><f>SUM(Other!C1:C2)</f><v>9</v>");
    assertThat(copies.warnings()).isEmpty();
  }

  @Test
  void anOriginalThatIsSavedAgainAfterItsCorrectionIsAWarning() throws Exception {
    copies.format = LoadSettings.of("TIME_COLUMN=sent");
    int hour = 0;
    for (String value : List.of("original", "corrected", "original")) {
      parts.put("docProps/core.xml", "<saved>" + ++hour + "</saved>");
      save("id|v~1|" + value);
      Files.setLastModifiedTime(dir.resolve("a.xlsx"), FileTime.fromMillis(hour * 3_600_000L));
      copies.copy(
          Copies.MEMORY, "", new CopySpec("a.xlsx", URL, "t", Mode.MERGE, List.of("id"), "", true));
      assertThat(copies.warnings()).hasSize(hour == 3 ? 1 : 0);
    }
  }

  @Test
  void theLockFileOfAnOpenWorkbookIsSkipped() throws Exception {
    save("n~1");
    Files.writeString(dir.resolve("~$a.xlsx"), "Ann");
    copies.load("*.xlsx", URL, "t", Mode.REPLACE);
    assertThat(copies.table(URL)).endsWith("[1]");
  }

  @Test
  void oneOfSeveralSheetsMustBeNamed() throws Exception {
    parts.put("xl/b.xml", sheet("note"));
    assertThatThrownBy(() -> load("v1", "n~1"))
        .hasMessageContainingAll("\"Data\", \"Notes\"", "Set \"sheet\"");
    assertThat(load("sheet=data", "n~1")).endsWith("[1]");
  }

  @Test
  void formulaThatWasNeverCalculatedIsRejected() {
    parts.compute(
        "xl/workbook.xml",
        (_, xml) ->
            String.valueOf(xml).replace("</sheets>", "</sheets><calcPr fullCalcOnLoad='1'/>"));
    for (String value : new String[] {"", "<v></v>", "<v>0</v>"}) {
      assertThatThrownBy(() -> load("v1", "n~><f>1+1</f>" + value))
          .hasMessageContainingAll("line 2, column \"n\": the cell has no value", "\"columns\"");
    }
  }

  @Test
  void declaredTotalsRowIsLeftOut() throws Exception {
    parts.put(
        "xl/sheets/_rels/a.xml.rels",
        "<Relationships><Relationship Id='t' Type='%s/table' Target='../tables/t.xml'/></Relationships>"
            .formatted(LINKS));
    parts.put("xl/tables/t.xml", "<table ref='A1:B4' totalsRowCount='1'/>");
    String text = "k|n~a|1~b|2~Both|3";

    assertThat(load("v1", text)).endsWith("['b',2]");
    assertThat(copies.log()).contains("Line 4 is the totals row");
    assertThat(load("footer=1", text)).endsWith("['b',2]");
    assertThat(load("footer=0", text)).endsWith("['Both',3]");
    assertDiffersByRelease(text, "['Both',3]", "['b',2]");
  }

  @Test
  void jobOfRelease05KeepsMergedNumbersAndRegionalDatesAsNumbers() throws Exception {
    assertDiffersByRelease("k|rate~a|19~b ^B2:B3", "['b',19]", "['b',null]");
    assertDiffersByRelease("k|d~a|s='5'><v>46053</v>", "['a',46053]", "['a','2026-01-31']");

    copies.origin = JobOrigin.BEFORE_0_6;
    assertThat(load("merged=rate:once", "k|rate~a|19~b ^B2:B3")).endsWith("['b',null]");
    assertThat(load("v1", "k|id|d~a|19|s='1'><v>46053</v>~b ^B2:B3")).contains("2026", "['b',19,");
    assertThat(copies.log()).doesNotContain("0.5");
  }

  private void assertDiffersByRelease(String text, String before, String now) throws Exception {
    for (JobOrigin origin : JobOrigin.values()) {
      copies.origin = origin;
      assertThat(load("v1", text)).endsWith(origin == JobOrigin.BEFORE_0_6 ? before : now);
      assertThat(copies.log().contains("rules: 0.6")).isEqualTo(origin != JobOrigin.CURRENT);
    }
  }

  @Test
  void decimalColumnTakesACalculationWithoutItsErrorButRoundsNothingElse() throws Exception {
    copies.sql(URL, "create table t(n decimal(10,2))");
    assertThat(load("v1", "n~3.3000000000000003", Mode.APPEND)).endsWith("[3.30]");
    assertThatThrownBy(() -> load("v1", "n~0.66666666666666663", Mode.APPEND))
        .hasMessageContainingAll("rounded", "\"types\"");
    assertThatThrownBy(() -> load("types=n:decimal(10,2)", "n~1.005", Mode.APPEND))
        .hasMessageContaining("rounded");
    assertThat(load("v1", "n~3.3000000000000003")).endsWith("[3.3000000000000003]");
  }

  @Test
  void stylesAreOptionalAndSharedStringsLoseTheirPhoneticGuides() throws Exception {
    parts.remove("xl/styles.xml");
    assertThat(load("v1", "n~1")).endsWith("[1]");

    parts.put(
        "xl/sharedStrings.xml",
        "<sst><si><r><t>a</t></r><r><t>b</t></r><rPh><t>c</t></rPh></si></sst>");
    assertThat(load("v1", "n~t='s'><v>0</v>")).endsWith("['ab']");
    assertThatThrownBy(() -> load("v1", "n~t='s'><v>1</v>")).hasMessageContaining("damaged");
  }
}
