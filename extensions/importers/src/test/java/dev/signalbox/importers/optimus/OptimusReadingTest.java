package dev.signalbox.importers.optimus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.importers.optimus.OptimusImport.Imported;
import dev.signalbox.importers.optimus.OptimusImport.ImportedJob;
import dev.signalbox.jobfile.AssetSource;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The import reads and merges files as Optimus and go-yaml do. */
class OptimusReadingTest {
  private static final String DAILY = "name: a\nschedule: {interval: '@daily'}\n";
  private static final String TASK = "task: {name: copy}\n";

  private final SortedMap<String, byte[]> files = new TreeMap<>();

  private void file(String path, String text) {
    files.put(path, text.getBytes(StandardCharsets.UTF_8));
  }

  private Imported read() {
    return OptimusImport.read(files, Map.of(), 0);
  }

  private Good job() {
    Imported imported = read();
    assertThat(imported.problems()).isEmpty();
    ImportedJob job = imported.jobs().getFirst();
    return (Good)
        JobFile.parse(
            job.files().getOrDefault(job.file(), new byte[0]),
            new JobFile.Defaults("", "/", AssetSource.of(job.files())));
  }

  private TaskSpec task() {
    return job().spec().tasks().getFirst();
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "On", "Y", "TRUE"})
  void booleansFollowYaml11(String yes) {
    file(
        "a/job.yaml",
        DAILY
            + TASK
            + "behavior: {catch_up: %1$s, depends_on_past: %1$s, retry: {exponential_backoff: %1$s}}"
                .formatted(yes));
    assertThat(job().schedule().catchUp()).hasToString("ALL");
    assertThat(job().schedule().after().jobs()).containsExactly("a");
    assertThat(task().retry().multiplier()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"010, 1.5h, 8, 5400000", "0x10, 30s1m, 16, 90000", "1_0, 0m, 10, 300000"})
  void numbersAndDurationsFollowGo(String count, String delay, int retries, long delayMs) {
    file(
        "a/job.yaml",
        DAILY + TASK + "behavior: {retry: {count: %s, delay: %s}}".formatted(count, delay));
    assertThat(task().retry()).isEqualTo(new RetryPolicy(retries, delayMs, 1, 0, 0));
  }

  @Test
  void anchorsUtf16AndFurtherDocumentsAreRead() {
    String spec = DAILY + "labels: &same {A: yes}\ntask: {name: copy, config: {<<: *same, B: 010}}";
    files.put("a/job.yaml", (spec + "\n---\nname: b\n").getBytes(StandardCharsets.UTF_16));
    assertThat(task().env()).containsEntry("A", "yes").containsEntry("B", "010");
    assertThat(read().jobs().getFirst().notes())
        .anyMatch(note -> note.contains("first YAML document"));
  }

  @Test
  void zeroValuesAreInheritedAndEmptyConfigIsNot() {
    file(
        "this.yaml",
        "behavior: {catch_up: true, retry: {count: 7, delay: 9m}, notify: [{on: failure, channels: [top]}]}");
    file("x/this.yaml", "behavior: {retry: {delay: 2m}}\ntask: {config: {A: parent}}");
    file(
        "x/a/job.yaml",
        DAILY
            + """
            behavior: {catch_up: false, retry: {count: 0, delay: 0s}, notify: [{on: failure, channels: [own]}]}
            task: {name: copy, config: {A: ''}}
            """);
    assertThat(task().retry()).isEqualTo(new RetryPolicy(7, 120_000, 1, 0, 0));
    assertThat(task().env()).containsEntry("A", "");
    assertThat(job().schedule().catchUp()).hasToString("ALL");
    assertThat(job().alerts().to()).containsExactlyInAnyOrder("own", "top");
  }

  @Test
  void parentsAboveTheJobPathAreNotInherited() {
    file("optimus.yaml", "namespaces: [{name: sales, job: {path: ./x/}}]");
    file("this.yaml", "behavior: {retry: {count: 7}}");
    file("x/a/job.yaml", DAILY + TASK);
    assertThat(task().retry().count()).isEqualTo(3);
    assertThat(read().jobs().getFirst().notes())
        .anyMatch(note -> note.startsWith("this.yaml: is not inherited"));
  }

  @Test
  void theProjectRootCanBeAJobPathAndVariablesOverrideConfig() {
    file(
        "optimus.yaml",
        """
        project: {variables: {bucket: right}}
        namespaces: [{name: sales, job: {path: .}, config: {BUCKET: wrong}}]
        """);
    file("a/job.yaml", DAILY + "task: {name: copy, config: {A: '{{.proj.BUCKET}}'}}");
    assertThat(read().setUp()).containsExactly("signalbox variable set sales/BUCKET 'right'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          3 | preset: '@Last_Week'          | {size: 1w, shift: 1d}
          2 | preset: last_week             | {size: 1w, shift: 1d}
          3 | size: 1d, offset: 2h          | 1d
          2 | size: 24h, shift_by: 2h       | {size: 24h, truncate: none, model: optimus-2}
          """)
  void windowsUseTheFieldsOfTheirVersion(int version, String window, String expected) {
    file("optimus.yaml", "project: {preset_path: ./presets.yaml}");
    file("presets.yaml", "presets: {last_week: {window: {size: 1w, shift_by: 1d}}}");
    file("this.yaml", "task: {window: {shift_by: 5d}}");
    file(
        "a/job.yaml",
        DAILY + "version: %d\ntask: {name: copy, window: {%s}}".formatted(version, window));
    Good same =
        (Good)
            OptimusImportTest.parseJob("{script: x, schedule: '@daily', window: " + expected + "}");
    assertThat(job().schedule().window()).isEqualTo(same.schedule().window());
  }

  @Test
  void intervalsFollowRobfigCron() {
    file("a/job.yaml", TASK + "name: a\nschedule: {interval: '0 3 */2 * MON'}");
    assertThat(job().schedule().cron()).containsExactly("0 3 1-31/2 * MON");
    file("a/job.yaml", TASK + "name: a\nschedule: {interval: '@every 1.5h'}");
    assertThat(job().schedule().everyMs()).isEqualTo(5_400_000);
  }

  @Test
  void aPluginVersionFallsBackToTheDefaultVersion() {
    file(
        "plugins/copy.yaml",
        """
        name: copy
        default_config: {MODE: fast}
        plugin_versions:
          default: {image: example.org/copy, tag: 1.0, entrypoint: {script: run-copy}}
          beta: {tag: 2.10}
        """);
    file("a/job.yaml", DAILY + "task: {name: copy, version: beta}");
    assertThat(task().container().image()).isEqualTo("example.org/copy:2.10");
    assertThat(task().env()).containsEntry("MODE", "fast");
    assertThat(((Action.Script) task().action()).text()).endsWith("run-copy\n");
  }

  @ParameterizedTest
  @CsvSource({"this.yaml, 'a: ['", "optimus.yaml, 'a: ['", "this.yaml, '{owner: a, owner: b}'"})
  void aJobIsNotImportedWithoutAFileThatItDependsOn(String path, String text) {
    file(path, text);
    file("a/job.yaml", DAILY + TASK);
    assertThat(read().jobs()).isEmpty();
    assertThat(read().problems().getFirst()).startsWith(path + ":1:");
  }
}
