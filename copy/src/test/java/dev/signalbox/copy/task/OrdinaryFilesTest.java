package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SourceColumn.Evidence;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.tabular.TableFileException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Text files as people and programs write them. In a file's text, ~ ends a line. */
class OrdinaryFilesTest {
  private static final String URL = "default";

  @TempDir Path dir;
  private Copies copies;

  @BeforeEach
  void open() {
    copies = new Copies(dir);
    copies.rules = JobRules.V0_5;
  }

  @AfterEach
  void close() {
    copies.close();
  }

  private String write(String name, String text) throws Exception {
    Files.writeString(dir.resolve(name), text.replace('~', '\n').replace('\'', '"'));
    return name;
  }

  private String load(String keys, String text, Mode mode) throws Exception {
    copies.format = LoadSettings.of(keys);
    copies.load(write(text.startsWith("{") ? "a.jsonl" : "a.csv", text), URL, "t", mode);
    return copies.table(URL);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          v1 => '','n'~'1',5 => ['column_1 VARCHAR, n BIGINT'] ['1',5] => Column 1 has no name
          v1 => a,,column_2,~x,,1,2 => ['a VARCHAR, column_2_2 VARCHAR, column_2 BIGINT, column_4 BIGINT'] ['x',null,1,2] => Column 4 has no name
          v1 => n,N,n_2~1,2,3 => ['n BIGINT, N_3 BIGINT, n_2 BIGINT'] [1,2,3] => Column 2 repeats a name
          v1 => Source,Bank~~k,c,2024,2025,2026~a,b,1,2,3 => ['k VARCHAR, c VARCHAR, 2024 BIGINT, 2025 BIGINT, 2026 BIGINT'] ['a','b',1,2,3] => header is on line 3
          v1 => ,Stock,~k,c,n~a,b,1 => ['k VARCHAR, c VARCHAR, n BIGINT'] ['a','b',1] => header is on line 2
          v1 => k,n~a,NA~b,5 => ['k VARCHAR, n VARCHAR'] ['a','NA'] ['b','5'] => set "nulls"
          v2 => k,n~NA,NA~DE,5~FR,\\N => ['k VARCHAR, n BIGINT'] ['NA',null] ['DE',5] ['FR',null] => "NA" in column "n" is read as NULL
          v2 => id, name, amt~1, ann, 2.5 => ['id BIGINT, name VARCHAR, amt VARCHAR'] [1,' ann',' 2.5'] => "amt" is text because of the spaces in " 2.5"
          types=amt:double => id, amt~1, 2.5 => ['id BIGINT, amt DOUBLE'] [1,2.5] => Copied
          v2 => k,n~NA,1 => ['k VARCHAR, n BIGINT'] ['NA',1] => set "nulls"
          v2 => k;n~a;NULL~b;1.500~c;2,5 => ['k VARCHAR, n DOUBLE'] ['a',null] ['b',1500.0] ['c',2.5] => read as NULL
          nulls=NA+-99 => 'k','n'~'NA',-99~NA,5 => ['k VARCHAR, n BIGINT'] ['NA',null] [null,5] => Copied
          v1 => d~22/12/2014 => ['d VARCHAR'] ['22/12/2014'] => set "date-format" in "load" to "%d/%m/%Y".
          v2 => d,e~01/02/2014,1/2/2014 3:04 PM~22/12/2014,1/13/2014 1:00 AM => ['d DATE, e TIMESTAMP'] ['2014-02-01','2014-01-02T15:04:00'] ['2014-12-22','2014-01-13T01:00:00'] => read as "%d/%m/%Y"
          v2 => a,b,c,d~1.2.2026,2026/2/1,1 May 2026,'Feb 1, 2026' => ['a DATE, b DATE, c DATE, d DATE'] ['2026-02-01','2026-02-01','2026-05-01','2026-02-01'] => read as "%d.%m.%Y"
          v2 => d~01/02/2026 => ['d VARCHAR'] ['01/02/2026'] => "%d/%m/%Y" or "%m/%d/%Y"
          v2 => d,e~22/12/14,13/01/2026~23/12/14,01/13/2026 => ['d VARCHAR, e VARCHAR'] ['22/12/14','13/01/2026'] ['23/12/14','01/13/2026'] => set "date-format"
          date-format=%d/%m/%Y => d~soon~22/12/2014 => ['d VARCHAR'] ['soon'] ['22/12/2014'] => "soon" does not fit
          date-format=%d.%m.%Y => d~22/12/2014 => ['d VARCHAR'] ['22/12/2014'] => no value in the file has the "date-format"
          types=b:boolean+n:integer => b,n~yes,01~N,-007~true,00 => ['b BOOLEAN, n INTEGER'] [true,1] [false,-7] [true,0] => Copied
          types=p:decimal(9,2) => k,p~a,'$1,200'~b,'$1,200.50'~c,($0.50)~d,-$3 => ['k VARCHAR, p DECIMAL(9,2)'] ['a',1200.00] ['b',1200.50] ['c',-0.50] ['d',-3.00] => Copied
          types=p:double => k;p~a;1.200,5 €~b;3- => ['k VARCHAR, p DOUBLE'] ['a',1200.5] ['b',-3.0] => Copied
          v1 => k,n~a,1~,~, => ['k VARCHAR, n BIGINT'] ['a',1] [null,null] [null,null] => every field is empty
          v2 => k,n~,~,~a,1~,~, => ['k VARCHAR, n BIGINT'] [null,null] [null,null] ['a',1] => only delimiters
          v2 footer=0 => k,n~a,1~, => ['k VARCHAR, n BIGINT'] ['a',1] [null,null] => every field is empty
          v2 => k,n~1,1~~Source: Ann => ['k BIGINT, n BIGINT'] [1,1] => look like notes, and are skipped
          v2 => k,n~a,1~~b,~c,2 => ['k VARCHAR, n BIGINT'] ['a',1] ['b',null] ['c',2] => Copied
          v2 => k,n~BP,1~Eni,3~Total,5 => ['k VARCHAR, n BIGINT'] ['BP',1] ['Eni',3] ['Total',5] => set "footer: 1"
          v1 => k,n~a,1~b,2~Total,3 => ['k VARCHAR, n BIGINT'] ['a',1] ['b',2] ['Total',3] => set "footer: 1"
          v2 => id;n~1;0,1~2;0,2~~Summe:;0,3~~Ann => ['id BIGINT, n DOUBLE'] [1,0.1] [2,0.2] => Line 5 has the sum of the rows
          v2 => k,n~a,1~b,2~Total,3~c,4 => ['k VARCHAR, n BIGINT'] ['a',1] ['b',2] ['Total',3] ['c',4] => Copied
          footer=2 => k,n~1,1~Total,1~~(1 row)~, => ['k BIGINT, n BIGINT'] [1,1] => from 3 ("Total") are the footer
          columns=c+a rename=c:n types=n:text => a,b,c~1,2,3 => ['n VARCHAR, a BIGINT'] ['3',1] => Copied
          v2 => id,n~1,1.50~id,n~3,3.50 => ['id BIGINT, n DECIMAL(15,2)'] [1,1.50] [3,3.50] => Line 3 repeats the header
          v2 => 'k','v'~a,b~\ufeff'k','v'~k,d => ['k VARCHAR, v VARCHAR'] ['a','b'] ['k','d'] => Line 3 repeats the header
          v2 => id~1~id~2 => ['id BIGINT'] [1] [2] => Line 3 repeats the header
          v2 names=k+n skip=1 => k,n~a,1~k,n~b,2 => ['k VARCHAR, n BIGINT'] ['a',1] ['b',2] => Line 3 repeats the header
          v2 => word~a~word => ['word VARCHAR'] ['a'] ['word'] => Copied
          v2 => {'k':'k','v':'v'} => ['k VARCHAR, v VARCHAR'] ['k','v'] => Copied
          columns=a+z => {'a':1,'b':2} => ['a BIGINT'] [1] => names the column "z"
          """)
  void fileLoadsAndTheLogSaysHow(String keys, String text, String table, String note)
      throws Exception {
    assertThat(load(keys, text, Mode.REPLACE)).isEqualTo(table);
    assertThat(copies.log()).contains(note);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          k,n,x~a,1~b,2,3 => short-rows => ['a',1,null] ['b',2,3]
          a,b,~c,d,e => names=k+l+m => ['a','b',null] ['c','d','e']
          k,n~a,1~(1 row) => footer=1 => ['a',1]
          k,n~1,a,5~2,b,6 => names=id+k+n skip=1 => [1,'a',5] [2,'b',6]
          k,n,~a,1,~b,2,3,4 => names=k+n+x+y skip=1 short-rows => ['a',1,null,null] ['b',2,3,4]
          k,n~'5\\' \\\\',1~a\\,b,2 => quotes=BACKSLASH => ['5\\' \\\\',1] ['a,b',2]
          k,n~'Big' deal,1 => quotes=NONE => ['\\'Big\\' deal',1]
          {'a':1,'A':2} => rename=A:b => [1,2]
          """)
  void rejectionNamesAKeyThatSettlesIt(String text, String keys, String rows) throws Exception {
    assertThatThrownBy(() -> load("v2", text, Mode.REPLACE))
        .hasMessageContainingAll("SB-COPY-400", '"' + keys.replaceFirst("=.*", ""));
    assertThat(load(keys, text, Mode.REPLACE)).endsWith("'] " + rows);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          int => v1 => NA => nulls=NA => [null]
          date => v1 => NA => nulls=NA => [null]
          int => v2 => 01 => types=v:integer => [1]
          boolean => v2 => yes => types=v:boolean => [true]
          date => v2 => 01/02/2026 => date-format=%d/%m/%Y => ['2026-02-01']
          """)
  void rejectionByAnExistingColumnNamesAKeyThatSettlesIt(
      String type, String version, String value, String keys, String row) throws Exception {
    copies.sql(URL, "create table t(v " + type + ")");
    assertThatThrownBy(() -> load(version + " skip=0", "v~" + value, Mode.APPEND))
        .hasMessageContaining('"' + keys.replaceFirst("=.*", ""));
    assertThat(load(keys + " skip=0", "v~" + value, Mode.APPEND)).endsWith(row);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      textBlock =
          """
          2 => # exported by x~# v2, beta~id,v~1,2~3,4 => [1,2] [3,4]
          3 => Export~by Ann, Sales~v2, beta~id,v~1,a~3,b => [1,'a'] [3,'b']
          2 => # exported by x~# v2, beta~k,v~a,b => ['a','b']
          """)
  void theSuggestedSkipPassesAllComments(int skip, String text, String rows) throws Exception {
    assertThatThrownBy(() -> load("v2", text, Mode.REPLACE))
        .hasMessageContaining("\"skip: " + skip + '"');
    assertThat(load("skip=" + skip, text, Mode.REPLACE)).endsWith("'] " + rows);
  }

  /** Each hazard is next to the ordinary files that resemble it, which get no warning. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          n bigint => v2 => n~12E3 => [12000] => may be a code
          n bigint => v2 => {'n':'7e2'} => [700] => may be a code
          n bigint => v2 => n~4.00638E+12 => [4006380000000] => may have lost digits
          k int, n decimal(20) => types=n:decimal(20,0) => k;n~1;4,00638E+12 => [1,4006380000000] => may have lost digits
          n bigint => v2 => n~1e+05~2.5e+12~1.2345678E7~4.006381333931E+12 => [4006381333931] => none
          n bigint => types=n:bigint => n~12E3 => [12000] => none
          n bigint => v2 => {'n':12E3} => [12000] => none
          n double => v2 => n~1.5E+12~2E3 => [2000.0] => none
          at timestamptz => v2 => {'at':'2026-12-02T10:00:00.1234567Z'} => ['2026-12-02T10:00:00.123456Z'] => cut to microseconds
          at timestamp => date-format=%d.%m.%Y => at~2.12.2026 10:00:00.123456789 => ['2026-12-02T10:00:00.123456'] => cut to microseconds
          at timestamp => types=at:timestamp => at~2026-12-02 10:00:00.1234567 => ['2026-12-02T10:00:00.123456'] => none
          at timestamp => v2 => at~2026-12-02 10:00:00.1234560 => ['2026-12-02T10:00:00.123456'] => none
          at timestamp_ns => v2 => at~2026-12-02 10:00:00.123456789 => ['2026-12-02T10:00:00.123456789'] => none
          k text, v text => v1 => k,v~a,b~k,v => ['k','v'] => line 3 repeats the header
          k text, v text => v2 footer=0 => k,v~a,b~k,v => ['k','v'] => line 3 repeats the header
          id int, k text, n int => footer=1 => id,k,n~1,a,5~2,,9~3,,7 => [2,null,9] => line 4 looks like a row
          k text, n int => footer=2 => k,n~a,5~b,7~(2 rows) => ['a',5] => line 3 looks like a row
          k text, n int => footer=1 => k,n~a,5 => '] => line 2 looks like a row
          a text, b text, c text => footer=1 => a,b,c~d,e,f~g,h,i => ['d','e','f'] => line 3 looks like a row
          id int, k text, n int => footer=1 => id,k,n~1,a,5~All,all,9 => [1,'a',5] => none
          k text, n int => footer=1 => k,n~a,5~b,7~Both,12 => ['b',7] => none
          k text, n int => footer=1 => k,n~a,5~All,5 => ['a',5] => none
          k text, n int => footer=1 => k,n~a,5~b,7~Record count,2 => ['b',7] => none
          k text, n int => footer=1 => k,n~a,5~b,7~,6 => ['b',7] => none
          k text, n int => footer=1 => k,n~a,5~b,7~~Median,6 => ['b',7] => none
          k text, n int => footer=1 => k,n~Total,0 => '] => none
          k text, n int, x int => footer=1 => k,n,x~D,5,~T,1 => ['D',5,null] => none
          k text, v text, n text => v2 => k,v,n~1,a,5~2,b,7~TRAILER,2, => ['TRAILER','2',null] => line 4 looks like a trailer
          k text, n int => v2 => k,n~1,5~2,7~Ende,2 => ['Ende',2] => line 4 looks like a trailer
          k text, n int => v1 => k,n~a,5~b,7~Record count,2 => ['Record count',2] => line 4 looks like a trailer
          k text, n int => v2 => k,n~D,5~D,7~D,9~T,3 => ['T',3] => line 5 looks like a trailer
          k text, n int => v2 footer=0 => k,n~1,5~2,7~TRAILER,2 => ['TRAILER',2] => none
          k text, n int => v2 => k,n~1,5~2,7~A3,9 => ['A3',9] => none
          k text, n int => v2 => k,n~1,5~2,7~other,9 => ['other',9] => none
          k text, n int => v2 => k,n~a,1~b,3~c,2 => ['c',2] => none
          k text, n int => v2 => k,n~truck,5~van,7~trailer,9 => ['trailer',9] => none
          k int, n int => v2 => k;n~1;5~2;7~k,n~3,9~4,1 => [4,1] => look like a table
          k int, n int => v2 => id~11~12~k,n~3,9~4,1 => [4,1] => look like a table
          k int, n int => v2 => Sales~2026~k,n~3,9~4,1 => [4,1] => none
          k text, v text => footer=1 => k,v~a,b~By Acme, Inc. => ['a','b'] => none
          k text, n int => v2 => k,n~a,1~b,2~c,4~,7 => [null,7] => line 5 looks like the sum
          k text, n double => v1 => k;n~a;1,25~b;2,5~c;4~Amount due;7,75 => 7.75] => line 5 looks like the sum
          k text, n int => v2 => k,n~All,723~a,120~b,201~c,402 => 402] => line 2 looks like the sum
          k text, n int => v2 => k,n~Total,3~a,1~b,2 => ['b',2] => line 2 looks like the sum
          k text, n int => footer=1 => k,n~a,1~b,2~A Total,3~c,4~C Total,4~Total,7 => 4] => line 4 looks like the sum
          k text, n int => v2 footer=0 => k,n~a,1~b,2~c,4~,7 => [null,7] => none
          k text, n int => v2 => k,n~a,1~b,2~c,3~d,6 => ['d',6] => none
          k text, n int => v2 => k,n~a,125~b,250~c,375 => 375] => none
          id int, k text => v2 => id,k~1,a~2,b~3, => [3,null] => none
          id int, k text, n int => v2 => id,k,n~1,a,1~2,b,1~3,c,1~4,,3 => [4,null,3] => none
          k text, n int, x double => v2 => k,n,x~Aral,1,10.5~Eni,1,22.25~Total,2,7.1 => 22.25] => line 4 may be totals or a row
          k text, n int, x double => v2 => k,n,x~a,101,1.5~b,202,2.5~Total,303,2 => 2.5] => none
          acme text, may text => v2 => Acme,May~~k,n~a,1~b,2 => ['b','2'] => "skip: 2"
          k text, n int => v2 => k,n~~a,1~b,2 => ['b',2] => none
          k text, v text => v2 => k,v~~a,X~b,Y => ['b','Y'] => none
          """)
  void aChangedOrDroppedValueIsAWarning(
      String columns, String keys, String text, String lastRow, String warning) throws Exception {
    copies.sql(URL, "create table t(" + columns.replace("at ", "\"at\" ") + ")");
    assertThat(load(keys, text, Mode.APPEND)).endsWith(lastRow);
    assertThat(copies.warnings()).hasSize(warning.equals("none") ? 0 : 1);
    assertThat(copies.warnings()).allMatch(line -> line.contains(warning));
  }

  /** A report of random amounts has a warning if, and only if, one of its rows sums others. */
  @Test
  void aSumAmongTheRowsIsAWarningWhateverItsLabel() throws Exception {
    Random random = new Random(Long.getLong("signalbox.seed", 3));
    for (int round = 0; round < 300; round++) {
      List<String> lines = new ArrayList<>(List.of("no,city,eur"));
      int count = 3 + random.nextInt(20);
      int sumAfter = random.nextBoolean() ? 3 + random.nextInt(count - 2) : 0;
      long sum = 0;
      for (int row = 1; row <= count; row++) {
        long cents = 1L + random.nextInt(100_000);
        sum += cents;
        lines.add("R" + row + ",Bonn," + BigDecimal.valueOf(cents, 2));
        if (row == sumAfter) {
          String label = List.of("", "Amount due", "Bonn Total", "合計").get(random.nextInt(4));
          lines.add(label + ",," + BigDecimal.valueOf(sum, 2));
        }
      }
      FileRows rows = rows("v2", String.join("~", lines));
      rows.complete();
      assertThat(rows.notes()).as("%s", lines).hasSize(sumAfter > 0 ? 1 : 0);
    }
  }

  /** Files are separated by +. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          v2 => {'data':[{'id':1}],'has_more':true} => "has_more"
          v2 => {'links':{'next':'/2'},'data':[{'id':1}]} => "links.next"
          v2 => {'data':[{'id':1}],'meta':{'total':7}} => total of 7 items, but 1
          v2 => {'data':[{'id':1}],'total_pages':2} => 2 pages
          v2 => {'data':[{'id':1}],'timed_out':true} => "timed_out"
          v2 => {'data':[],'errors':[{'message':'token expired'}]} => token expired
          v2 => {'data':[],'error':{'code':7}} => reports an error
          v2 => {'data':[{'id':1}]}+{'ok':false,'data':[]} => 1.json reports an error
          v2 => {'data':[{'id':1}],'next':'b'}+{'data':[{'id':2}],'next':'c'} => "next"
          PARTIAL=true => {'data':[{'id':1}],'has_more':true,'total':7} => none
          v2 => {'data':[{'id':1,'has_more':true}],'total':1,'next':null,'errors':[],'error':null} => none
          v2 => {'data':[{'id':1}],'has_more':false,'next_cursor':'c'} => none
          v2 => {'data':[],'next_cursor':'c','error':''} => none
          v2 => {'id':5,'total':120,'status':'failed','data':[{'id':1}]} => none
          v2 => {'data':[{'id':1}],'next':'b','total':2}+{'data':[{'id':2}],'total':2} => none
          """)
  void fieldsAroundTheItemsCanReportAnErrorOrMorePages(String keys, String texts, String warning)
      throws Exception {
    String[] files = texts.split("\\+", -1);
    for (int at = 0; at < files.length; at++) {
      write(at + ".json", files[at]);
    }
    copies.format = LoadSettings.of("sheet=data " + keys);
    copies.load("*.json", URL, "t", Mode.REPLACE);
    assertThat(copies.warnings()).hasSize(warning.equals("none") ? 0 : 1);
    assertThat(copies.warnings()).allMatch(line -> line.contains(warning));
  }

  @ParameterizedTest
  @CsvSource({"decimal=x, decimal", "date-format=%d, date-format"})
  void theValueOfAReferenceIsChecked(String keys, String key) {
    assertThatThrownBy(() -> load(keys, "k,n~a,1", Mode.REPLACE))
        .hasMessageContainingAll("SB-COPY-400", '"' + key + '"', "must be");
  }

  @Test
  void aColumnThatHoldsNanosecondsKeepsThem() throws Exception {
    String url = "sqlite:" + dir.resolve("a.db");
    copies.sql(url, "create table t(seen timestamp)");
    copies.load(write("a.csv", "seen~2026-12-02 10:00:00.1234567"), url, "t", Mode.APPEND);
    assertThat(copies.sql(url, "select seen || '' from t").getFirst()).contains(".1234567");
    assertThat(copies.warnings()).isEmpty();
  }

  @Test
  void declaredNumberDoesNotMixCurrenciesOrGuessAtOtherText() {
    assertThatThrownBy(() -> load("types=p:double", "p~$1~€2", Mode.REPLACE))
        .hasMessageContaining("another currency");
    for (String text : List.of("5%", "1-2", "(-5)", "$", "0x10")) {
      assertThatThrownBy(() -> load("types=p:double", "p~" + text, Mode.REPLACE))
          .hasMessageContaining("is not a number");
    }
  }

  @Test
  void existingColumnDecidesWhatAMarkerOrDateMeans() throws Exception {
    copies.sql(URL, "create table t(country text, d text, n int)");
    assertThat(load("v2", "country,d,n~NA,22/12/2014,NA", Mode.APPEND))
        .endsWith("['NA','22/12/2014',null]");
  }

  @Test
  void valuesAfterTheSampleDecideADateFormatOrKeepTheColumnText() throws Exception {
    String many = "01/02/2026,22/12/2014,5~".repeat(15_000);
    assertThat(load("v2", "a,b,n~" + many + "01/13/2026,soon,NA", Mode.REPLACE))
        .startsWith("['a DATE, b VARCHAR, n BIGINT'] ['2026-01-02','22/12/2014',5]")
        .endsWith("['2026-01-13','soon',null]");
  }

  @Test
  void mergeSkipsLinesOfOnlyDelimiters() throws Exception {
    String url = "sqlite:" + dir.resolve("a.db");
    copies.format = LoadSettings.of("nulls=NA date-format=%d/%m/%Y");
    write("a.csv", "k,n,d~1,NA,22/12/2014~,,~,,");
    copies.copy(
        Copies.MEMORY, "", new CopySpec("a.csv", url, "t", Mode.MERGE, List.of("k"), "", true));
    assertThat(copies.sql(url, "select * from t")).containsExactly("[1,null,\"2014-12-22\"]");
    assertThat(copies.log()).contains("skipped: 2");
  }

  @Test
  void eachOfSeveralFilesHasItsOwnFooter() throws Exception {
    write("1.csv", ",n~a,1~Total,1");
    write("2.csv", ",n~b,NA~c,2~Total,2");
    copies.format = LoadSettings.of("v2 footer=1 rename=column_1:k");
    copies.load("*.csv", URL, "t", Mode.REPLACE);
    assertThat(copies.table(URL)).isEqualTo("['k VARCHAR, n BIGINT'] ['a',1] ['b',null] ['c',2]");
    assertThat(copies.log()).contains("has no name", "skipped. (2.csv)");
  }

  private FileRows rows(String keys, String text) throws Exception {
    return new FileRows(
        dir.resolve(write("a.csv", text)),
        FileKind.CSV,
        LoadSettings.of(keys),
        Cancellation.ofProcess());
  }

  @Test
  void longNamesAreShortenedToTheLimitOfTheDatabase() throws Exception {
    String start = "é".repeat(70);
    FileRows rows = rows("v1", "%sa,%sb,%s~1,2,3".formatted(start, start, "x".repeat(64)));

    List<String> names =
        rows.columns(Product.POSTGRES, false).stream().map(SourceColumn::name).toList();

    assertThat(names)
        .doesNotHaveDuplicates()
        .endsWith("x".repeat(63))
        .allMatch(name -> name.getBytes(StandardCharsets.UTF_8).length <= 63);
    assertThat(rows.notes()).hasSize(3);
    assertThat(rows.columns(Product.MYSQL, false)).allMatch(each -> each.name().length() == 64);
    assertThat(rows.columns(Product.DUCKDB, false).getFirst().name()).isEqualTo(start + "a");
  }

  @Test
  void typeThatResultsFromAKeyIsDeclaredAndReadsOldTexts() throws Exception {
    FileRows rows =
        rows(
            "nulls=NA date-format=%d/%m/%Y decimal=, types=b:boolean",
            "d;n;p;b;zip;k;iso~22/12/2014;NA;1,5;yes;10115;NA;2026-01-01~;5;2;no;10117;x;");

    assertThat(rows.columns(Product.DUCKDB, false))
        .filteredOn(column -> column.evidence() == Evidence.DECLARED)
        .map(SourceColumn::name)
        .containsExactly("d", "n", "p", "b");
    assertThat(
            List.of(
                rows.reread(0, "01/02/2026"),
                rows.reread(1, "NA"),
                rows.reread(2, "1.000"),
                rows.reread(3, "no")))
        .containsExactly(
            new Value.Text(Value.Kind.DATE, "2026-02-01"),
            Value.Null.NULL,
            new Value.Int(1000),
            new Value.Bool(false));
    for (int column : List.of(0, 1, 2, 3)) {
      assertThatThrownBy(() -> rows.reread(column, "soon")).isInstanceOf(TableFileException.class);
    }
    assertThat(rows.columns(Product.DUCKDB, false).get(1).typeName()).isEqualTo("BIGINT");
  }
}
