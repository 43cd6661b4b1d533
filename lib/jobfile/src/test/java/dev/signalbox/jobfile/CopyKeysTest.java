package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.queue.Labels;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.CopyIds;
import dev.signalbox.core.run.Run;
import dev.signalbox.jobfile.yaml.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing and running tasks with the keys {@code into} and {@code load}. */
class CopyKeysTest {
  private final JobDriver jobs = new JobDriver();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    {script: x, into: {artifact: a.csv}}                   | requires "sql", "load" or "replicate"
    {load: a.csv}                                          | requires "into"
    {load: ../a.csv, into: {artifact: a.csv}}              | relative path
    {sql: x, into: {artifact: a.xml}}                      | set "format"
    {sql: x, into: {artifact: a.json, delimiter: ';'}}     | neither CSV nor TSV
    {sql: x, into: {artifact: a.csv, decimal: ','}}        | needs a "delimiter"
    {sql: x, into: {artifact: a.gz, format: parquet}}      | is not text
    {sql: x, into: {table: t, mode: append, format: csv}}  | requires "artifact" or "file"
    {load: {file: a, format: parquet, types: text}, into: {artifact: b.csv}} | does not apply
    {sql: x, into: {artifact: a.csv, mode: append}}        | cannot be used with "artifact"
    {load: a.txt, into: {artifact: a.csv}}                 | .xlsx or .parquet
    {load: {decimal: ','}, into: {artifact: a.csv}}        | the required key "file"
    {load: {file: a.csv, sheet: s}, into: {artifact: b.csv}}           | does not apply
    {load: {file: a.csv, encoding: ansi9}, into: {artifact: b.csv}}    | such as windows-1252
    {load: {file: a.csv, date-format: DD.MM}, into: {artifact: b.csv}} | a year, a month and a day
    {load: {file: a.csv, types: {n: serial}}, into: {artifact: b.csv}} | must map column names
    {load: {file: a.csv, range: 'A1:B'}, into: {artifact: b.csv}}      | does not apply
    {load: {file: a.xlsx, range: A1}, into: {artifact: b.csv}}         | B3:F200
    {load: {file: a.xlsx, range: 'A1:B', skip: 1}, into: {artifact: b.csv}} | cannot be used with "range"
    {load: {file: a.csv, nulls: [NULL]}, into: {artifact: b.csv}}      | in quotes
    {load: {file: a.xlsx, merged: {a: sum}}, into: {artifact: b.csv}}  | repeat or once
    {sql: x, into: {}}                                     | needs a "table"
    {load: a.csv, into: {datasource: d}}                   | needs a "table"
    {sql: x, into: {datasource: d, mode: replace}}         | needs a "table"
    {sql: x, into: {table: t}}                             | needs a "mode"
    {sql: x, into: {table: t, mode: merge}}                | needs "keys"
    {sql: x, into: {table: t, mode: append, keys: id}}     | requires "mode: merge"
    {sql: x, into: {table: t, mode: window}}               | needs a "column"
    {sql: x, into: {artifact: a.xlsx, spreadsheet: true}}  | requires a .csv file
    {sql: x, into: {schema: s, table: t, mode: append}}    | requires "replicate"
    {replicate: {tables: a}}                               | requires "into"
    {replicate: {cursor: a}, into: {schema: s}}            | needs either "tables"
    {replicate: {tables: a}, into: {mode: append}}         | is chosen by "replicate"
    {replicate: {tables: a}, into: {table: t}}             | requires one "table"
    {replicate: {tables: a, overlap: 1h}, into: {schema: s}} | requires "cursor"
    {tasks: {a: {for-each: [x], replicate: {tables: a}, into: {schema: s}}}} | is a loop itself
    {sql: x, retry: statement, into: {artifact: a.csv}}    | retry-scope: program
    {load: a.csv, container: i, into: {table: t, mode: append}} | the default database
    """)
  void invalidCombinationIsReported(String job, String message) {
    assertThat(JobDriver.read(job).toString()).contains(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{sql: x, into: {artifact: a.csv, spreadsheet: true}}",
        "{version: 2, params: {n: 1}, sql: x, into: {table: t, mode: window, column: d, alter: false}, checks: {t: [{unique: id, where: 'n = ${params.n}'}]}}",
        "{version: 2, datasource: s, replicate: {tables: [a, 'b*'], exclude: bb, cursor: c, overlap: 5m, deletes: false}, into: {datasource: w, schema: raw, key: id}, checks: {raw.a: [{unique: id}]}}",
        "{sql: x, into: {artifact: a.csv}}",
        "{sql: x, into: {artifact: a.dat.gz, format: tsv, delimiter: tab, decimal: ',', encoding: latin1}}",
        "{load: {file: a.txt, delimiter: ';', types: text}, into: {artifact: a.jsonl}}",
        "{load: {file: a, format: json, items: b, hive: false}, into: {artifact: a.txt, delimiter: '|'}}",
        "{load: {file: 'in/', hive: true, allow-empty: true, name-column: n, time-column: t}, into: {artifact: a.json}}",
        "{load: {file: a.tsv.gz, delimiter: tab, encoding: latin1, decimal: ',', date-format: '%d.%m.%Y', skip: 0, names: [a, 1], types: {a: 'decimal(9,2)'}}, into: {artifact: a.csv}}",
        "{version: 2, load: a.csv, into: {artifact: b.csv}}",
        "{load: {file: a.csv, nulls: [NA, 'NULL', ''], footer: 0, columns: [a], rename: {a: b}, short-rows: true, quotes: none}, infer-formats: true, into: {artifact: b.csv}}",
        "{load: {file: a.xlsx, range: 'B3:F', merged: {a: once}}, into: {artifact: b.csv}}",
        "{sql: x, datasource: s, into: {datasource: default, table: t, mode: replace}}",
        "{load: a.csv, datasource: w, into: {table: t, mode: merge, keys: [a, b], atomic: false}}"
      })
  void writtenJobReadsTheSame(String text) {
    JobSpec job = JobDriver.parse(text);
    assertThat(JobDriver.parse(JsonWriter.of(JobWriter.document(job, 0)))).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    2 | into: {table: t, mode: append}                             | true
    1 | into: {table: t, mode: append}                             | false
    2 | into: {table: t, mode: append}, for-each: [t, u]           | false
    2 | into: {table: '${each}', mode: append}, for-each: [t, u]   | true
    """)
  void aCopyChecksOnlyATableThatItWritesAlone(int version, String keys, boolean early) {
    String job =
        "{version: %d, tasks: {a: {sql: x, %s, checks: {t: [{rows: {min: 1}}]}}}}"
            .formatted(version, keys);
    TaskSpec first = JobDriver.parse(job).tasks().getFirst();

    assertThat(first.get(TaskOption.EARLY_CHECKS)).hasSize(early ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    load: {file: a.csv, skip: 1}                  | false
    load: {file: a.csv, nulls: NA}                | true
    version: 2, load: a.csv                       | true
    version: 2, load: a.csv, infer-formats: false | false
    version: 2, load: a.parquet                   | false
    """)
  void onlyNewOptionsChangeTheStoredFormat(String keys, boolean isNew) {
    FileFormat format =
        JobDriver.parse("{" + keys + ", into: {artifact: b.csv}}")
            .tasks()
            .getFirst()
            .get(TaskOption.FILE_FORMAT);
    ByteWriter out = new ByteWriter(16);
    format.write(out);
    ByteReader in = new ByteReader(out.string("next").toByteArray());

    assertThat(out.newestFeature().equals(Optional.of(Feature.LOAD_OPTIONS))).isEqualTo(isNew);
    assertThat(FileFormat.read(in)).isEqualTo(format);
    assertThat(in.string()).isEqualTo("next");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    a.txt  | delimiter   | ;
    a.csv  | delimiter   | tab
    a.csv  | encoding    | iso-8859-1
    a.csv  | decimal     | ,
    a.csv  | date-format | %d.%m.%Y
    a.xlsx | sheet       | May
    a.json | items       | data.orders
    a.zip  | member      | *.csv
    """)
  void aReferenceInAKeyOfLoadStandsForItsValue(String file, String key, String value)
      throws Exception {
    String job =
        "{version: 2, params: {p: '%s'}, tasks: {b: {script: x}, a: {%s load: {file: %s, %s: '%s'}, into: {artifact: b.csv}}}}";
    Map<String, String> keysByReference =
        Map.of(
            "${params.p}", "",
            "${tasks.b.v}", "needs: b,",
            "${each}", "for-each: ['" + value + "'],",
            "${each.v}", "needs: b, for-each: '${tasks.b.list}',");
    FileFormat written =
        JobDriver.parse(job.formatted(value, "", file, key, value)).tasks().stream()
            .filter(task -> task.name().equals("a"))
            .findFirst()
            .orElseThrow()
            .get(TaskOption.FILE_FORMAT);
    for (Map.Entry<String, String> each : keysByReference.entrySet()) {
      String text = job.formatted(value, each.getValue(), file, key, each.getKey());
      JobSpec spec = JobDriver.parse(text);
      assertThat(JobDriver.parse(JsonWriter.of(JobWriter.document(spec, 0)))).isEqualTo(spec);
      JobDriver driver = new JobDriver();
      driver.submit(text);
      driver.output(
          "b",
          each.getKey().equals("${each.v}") ? "list" : "v",
          each.getKey().equals("${each.v}") ? "[{\"v\":\"" + value + "\"}]" : value);
      Run run = driver.run();
      int load = run.spec().indexOf(driver.running().getFirst());
      assertThat(run.resolver(load).task(run.taskSpec(load)).get(TaskOption.FILE_FORMAT))
          .as(each.getKey())
          .isEqualTo(written);
    }
  }

  @Test
  void aStoredSheetOfAnEarlierReleaseHasNoReferences() {
    TaskSpec task =
        JobDriver.parse("{load: a.xlsx, into: {artifact: b.csv}}")
            .tasks()
            .getFirst()
            .with(TaskOption.FILE_FORMAT, FileFormat.NONE.withSheet("${params.p}"));
    assertThat(task.texts()).doesNotContain("${params.p}");
    assertThat(task.mapTexts(text -> text.replace("${params.p}", "x"))).isEqualTo(task);
  }

  @Test
  void targetNeedsThePermissionOfASource() {
    var policy =
        new NamespacePolicy(
            "a", "nobody", List.of("sql"), List.of(), List.of("w"), List.of(), List.of());
    List<TaskSpec> tasks =
        JobDriver.parse(
                """
    defaults: {datasource: w}
    tasks:
      a: {load: a.csv, into: {table: t, mode: append}}
      b: {sql: x, into: {datasource: other, table: t, mode: append}}
    """)
            .tasks();
    assertThat(PolicyCheck.problem(policy, tasks.getFirst())).isEmpty();
    assertThat(PolicyCheck.problem(policy, tasks.getLast()).orElseThrow()).contains("\"other\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "sqlite:/data/a.db"})
  void targetInAFileDecidesWhereTheTaskRuns(String target) {
    jobs.apply(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "w", target, "ann"));
    jobs.submit("{sql: x, datasource: s, into: {datasource: '${vars.w}', table: t, mode: append}}");
    assertThat(Labels.asked(jobs.run().taskSpec(0))).contains(Labels.DEFAULT_DATABASE);
  }

  @Test
  void appendKeepsItsIdUntilItHasSucceeded() {
    jobs.submit("params: {day: 1}\ntasks: {a: {sql: x, into: {table: t, mode: append}}}");
    String first = CopyIds.of(jobs.run(), 0);
    for (int i = 0; i < 2; i++) {
      jobs.exit("a", 1);
      assertThat(retry("1")).isEqualTo(first);
    }
    jobs.exit("a", 1);
    String other = retry("2");
    jobs.succeed("a");
    assertThat(List.of(first, other, retry("2"))).doesNotHaveDuplicates();
  }

  private String retry(String day) {
    jobs.retry(Selection.ALL, Map.of("day", day));
    return CopyIds.of(jobs.run(), 0);
  }

  @Test
  void eachRepetitionAppends() {
    jobs.submit(
        "tasks: {a: {sql: x, repeat: {until: self.rows == 0, at-most: 3}, into: {table: t, mode: append}}}");
    String first = CopyIds.of(jobs.run(), 0);
    jobs.output("a", "rows", "5");
    assertThat(CopyIds.of(jobs.run(), 0)).isNotEqualTo(first);
  }
}
