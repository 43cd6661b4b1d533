package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.Entry;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.jobfile.keys.FileVersion;
import dev.signalbox.jobfile.keys.Key;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.keys.TaskKind;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskKindTest {
  /**
   * A valid, non-default example of each task key, and the kinds of tasks that take it. This
   * restates on purpose what {@link TaskKind} declares, so that a slip there fails a test. The
   * example of {@code item-of} is invalid, because the task's name is not that of an item.
   */
  private static final String KEYS =
      """
      needs: a                                | ALL
      when: all-done, needs: a                | ALL
      optional: true                          | ALL
      if: 1 == 1                              | ALL
      for-each: [x, y]                        | ALL
      at-most: 1, for-each: [x, y]            | ALL
      fail-fast: true, at-most: 1, for-each: [x, y] | ALL
      item-of: t                              |
      renamed-from: old                       | ALL
      description: text                       | ALL
      group: a/b                              | ALL
      produces: d                             | ALL
      dataset-kind: snapshot, produces: d     | ALL
      dataset-key: k, produces: d             | ALL
      descriptions: {d: text}                 | ALL
      reads: d                                | ALL
      recoverable: true                       | ALL
      tears-down: a                           | PROGRAMS EXTENSION QUERY WAITS DELAY
      requirements: r.txt                     | CODE
      connections: c                          | CODE
      env-as-files: A, env: {A: b}            | COMMAND SCRIPT
      looks-up: vars.v                        | COMMAND SCRIPT
      params: {p: q}                          | PYTHON DBT NESTED_JOB AWAITED_JOB DETACHED_JOB
      wait: false                             | NESTED_JOB
      separate: true                          | NESTED_JOB
      datasource: db                          | PROGRAMS DATABASE
      setup: select 2                         | SQL DATABASE
      allow-missing-table: true               | SQL
      checkpoints: true                       | COMMAND SCRIPT PYTHON
      parallel: true                          | SQL QUERY
      retry: statement                        | SQL QUERY
      into: {table: u, mode: append}          | SQL
      checks: {u: [{unique: id}]}             | PROGRAMS REPLICATE
      env: {A: b}                             | PROGRAMS DATABASE EXTENSION
      secrets: [s]                            | PROGRAMS DATABASE EXTENSION
      secret-files: [s]                       | PROGRAMS DATABASE EXTENSION
      workdir: /w                             | PROGRAMS DATABASE EXTENSION
      pool: p                                 | PROGRAMS DATABASE EXTENSION
      priority: 1                             | PROGRAMS DATABASE EXTENSION
      resources: {cpus: 2}                    | PROGRAMS DATABASE EXTENSION
      retries: 1                              | PROGRAMS DATABASE EXTENSION AWAITED_JOB
      timeout: 1m                             | PROGRAMS DATABASE EXTENSION AWAITED_JOB WAITS
      on-timeout: skip, timeout: 1m           | PROGRAMS REPLICATE QUERY EXTENSION AWAITED_JOB WAITS
      runs-on: gpu                            | PROGRAMS DATABASE EXTENSION WAITS DELAY
      grace: 1s                               | PROGRAMS REPLICATE QUERY EXTENSION
      identity: vault                         | PROGRAMS DATABASE
      limits: {open-files: 100}               | PROGRAMS DATABASE
      artifacts: [f]                          | PROGRAMS QUERY EXTENSION
      artifacts-from: []                      | PROGRAMS QUERY EXTENSION
      artifacts-always: true                  | PROGRAMS QUERY EXTENSION
      exit-codes: {skip: 3}                   | PROGRAMS QUERY EXTENSION
      state: {s: t}                           | PROGRAMS QUERY EXTENSION
      state-key: k, state: {s: t}             | PROGRAMS QUERY EXTENSION
      repeat: {until: self.done, at-most: 2}  | PROGRAMS EXTENSION NESTED_JOB
      sends: e                                | PROGRAMS EXTENSION
      reads-vars: v                           | PROGRAMS
      sets-vars: v                            | PROGRAMS
      secret-outputs: token                   | PROGRAMS EXTENSION
      container: image, datasource: db        | CODE SQL LOAD DATABASE
      pod-template: p, container: image, runs-on: kubernetes, datasource: db | CODE SQL LOAD DATABASE
      """;

  /** The names that stand for several kinds in {@link #KEYS}. */
  private static final Map<String, String> FAMILIES =
      Map.of(
          "CODE", "COMMAND SCRIPT PYTHON DBT",
          "PROGRAMS", "COMMAND SCRIPT PYTHON DBT SQL LOAD FAKE",
          "DATABASE", "REPLICATE CHECKS QUERY",
          "WAITS", "TIME APPROVAL DATASET_WAIT URL FILE");

  private static boolean includes(String kinds, TaskKind kind) {
    return Stream.of(kinds.split(" ", -1))
        .flatMap(word -> Stream.of(FAMILIES.getOrDefault(word, word).split(" ", -1)))
        .anyMatch(word -> word.equals("ALL") || word.equals(kind.name()));
  }

  private static String keyOf(String row) {
    return row.substring(0, row.indexOf(':'));
  }

  private static String action(TaskKind kind) {
    return switch (kind) {
      case COMMAND -> "command: [x]";
      case SCRIPT -> "script: x";
      case PYTHON -> "python: 'a:b'";
      case DBT -> "dbt: {select: m}";
      case SQL -> "sql: select 1";
      case LOAD -> "load: a.csv, into: {table: t, mode: replace}";
      case REPLICATE -> "replicate: {table: t}, into: {datasource: w}";
      case CHECKS -> "checks: {u: [{rows: {min: 1}}]}";
      case EXTENSION -> "greet: {who: world}";
      case FAKE -> "fake: succeed";
      case AWAITED_JOB -> "job: j, separate: true";
      case DETACHED_JOB -> "job: j, wait: false";
      case NESTED_JOB -> "job: j";
      case QUERY -> "wait-for: {sql: select 1}";
      case DELAY -> "wait-for: {delay: 1s}";
      case TIME -> "wait-for: {time: '09:00'}";
      case APPROVAL -> "wait-for: {approval: ok, by: admin}";
      case DATASET_WAIT -> "wait-for: {dataset: e}";
      case URL -> "wait-for: {url: 'https://example.com/'}";
      case FILE -> "wait-for: {file: /f}";
    };
  }

  private static String file(String keys) {
    return "tasks: {a: {script: x}, t: {" + keys + "}}";
  }

  @Test
  void everyKeyHasAnExample() {
    // FileVersionTest covers the switches, whose effect depends on the text of the task.
    assertThat(TaskKeys.TABLE.keys())
        .filteredOn(key -> !FileVersion.switches().contains(key) && !TaskKeys.ACTIONS.contains(key))
        .map(Key::name)
        .containsExactlyInAnyOrderElementsOf(KEYS.lines().map(TaskKindTest::keyOf).toList());
  }

  @ParameterizedTest
  @EnumSource
  void aKindTakesExactlyItsKeys(TaskKind kind) {
    SoftAssertions softly = new SoftAssertions();
    for (String row :
        KEYS.lines().filter(each -> !action(kind).contains(keyOf(each) + ": ")).toList()) {
      String[] cells = row.split("\\|", -1);
      String file = file(action(kind) + ", " + cells[0].strip());
      JobFile.Result result = JobDriver.read(file);
      softly
          .assertThat(result)
          .as(file)
          .isInstanceOf(
              includes(cells[1], kind) ? JobFile.Result.Good.class : JobFile.Result.Bad.class);
      if (result instanceof JobFile.Result.Good good) {
        assertEffectOrHint(kind, file, good.spec());
      }
    }
    softly.assertAll();
  }

  private static void assertEffectOrHint(TaskKind kind, String file, JobSpec spec) {
    JobSpec plain = JobDriver.parse(file(action(kind)));
    assertThat(!spec.equals(plain) || !TypedValuesTest.hints(file).isEmpty()).as(file).isTrue();
    var submit = new RunCommand.SubmitRun(Submission.of(spec));
    assertThat(Entry.decodeCommand(Entry.encode(submit))).as(file).isEqualTo(submit);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "QUERY")
  void aParsedTaskHasTheKindThatWasWritten(TaskKind kind) {
    assertThat(TaskKind.of(JobDriver.parse(file(action(kind))).tasks().getLast().action()))
        .isEqualTo(kind);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sql: select 1\nretry: statement",
        "script: x\nexit-codes: {no-retry: 3}",
        "script: x\ndatasource: default",
        "defaults: {datasource: db}\ntasks: {t: {script: x}}",
        "defaults: {retries: 2}\ntasks: {t: {job: j}}"
      })
  void aKeyWithoutEffectGetsAHint(String file) {
    assertThat(TypedValuesTest.hints(file)).singleElement().asString().contains("has no effect");
  }

  @Test
  void aDotInANameMakesNoLoopAndALoopMayHaveOne() {
    JobSpec job =
        JobDriver.parse(
            "tasks: {group.a: {job: j}, group.b: {job: j}, my.loop: {job: j, for-each: [x, y]}}");
    var submit =
        (RunCommand.SubmitRun)
            Entry.decodeCommand(Entry.encode(new RunCommand.SubmitRun(Submission.of(job))));
    assertThat(submit.submission().spec().tasks())
        .map(TaskSpec::listLoop)
        .containsExactly("", "", "my.loop", "my.loop");
    JobSpec older =
        job.withTasks(job.tasks().stream().map(task -> task.storableAt(FeatureLevel.L4)).toList());
    assertThat(Entry.rejectionAt(FeatureLevel.L4, new RunCommand.SubmitRun(Submission.of(older))))
        .isEmpty();
  }
}
