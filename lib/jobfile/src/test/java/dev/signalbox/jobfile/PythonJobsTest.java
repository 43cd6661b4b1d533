package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.compat.OlderReports;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskGroups;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.report.DatasetReport;
import dev.signalbox.core.report.Observation;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.ChildTask;
import dev.signalbox.core.run.ChildTasks;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.TaskState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Python and dbt tasks in job files, and child tasks on the state machine. */
class PythonJobsTest {
  private final JobDriver job = new JobDriver();

  @Test
  void writtenJobsKeepTheTypesOfArguments() {
    JobSpec spec =
        JobDriver.parse(
            """
    params: {n: {type: integer, default: 1}}
    defaults: {requirements: r.txt, datasource: warehouse}
    tasks:
      a:
        python: etl.a:run
        params: {a: 5, b: "5", c: [1, "x"], d: null, e: "true", f: "${params.n}", g: "x=y", h: ""}
      b: {dbt: {select: [a, b+], full-refresh: true}}
      c: {dbt: {}}
      d: {command: [python, "a:b"]}
    """);
    assertThat(JobDriver.parse(JobWriter.yaml(spec, 0))).isEqualTo(spec);
    assertThat(JobDriver.parse(JobWriter.definition(spec, 0, List.of()))).isEqualTo(spec);
    assertThat(spec.tasks())
        .extracting(task -> TaskGroups.kind(spec, task) + " " + task.get(TaskOption.DATASOURCE))
        .containsExactly("python warehouse", "dbt warehouse", "dbt warehouse", "command ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    python: etl.orders                   | a function such as
    {sql: x, requirements: r.txt}        | "python" or "dbt"
    dbt: {select: a, selector: b}        | cannot be used with "selector"
    dbt: {command: debug}                | snapshot
    """)
  void mistakesAreNamed(String text, String problem) {
    assertThat(JobDriver.read(text).toString()).contains(problem);
  }

  private void report(String name, String state) {
    String line = "[%s] :: %s model 2026-03-01T10:00:00.000Z 5ms f%1$s \n".formatted(name, state);
    job.apply(
        new AttemptCommand.ReportChildren(
            job.key("m"), List.of(ChildTask.parse(line, job.key("m").number()).orElseThrow())));
  }

  private List<String> children() {
    return ChildTasks.all(job.run()).stream()
        .map(each -> each.name() + " " + each.child().state() + " " + each.child().attempt())
        .toList();
  }

  /**
   * The completed child tasks (dbt nodes) of task "m", read from the serialized part of the run
   * that a remote worker receives.
   */
  private List<String> done() {
    return ChildTasks.done(
        RunCodec.decode(RunCodec.encode(job.run().only(job.run().spec().indexOf("m")))), 0);
  }

  @Test
  void theNextAttemptContinuesAfterALostOne() {
    job.submit("tasks: {m: {dbt: {}, retries: 1}}");
    report("a", "SUCCEEDED");
    report("b", "RUNNING");
    // A restarted worker rereads dbt's log and repeats old reports. This stale one must not undo
    // the success of "a".
    report("a", "RUNNING");
    AttemptKey lost = job.key("m");
    job.end("m", Outcome.lost("gone"));
    job.pass(3_600_000);
    assertThat(children()).containsExactly("m.a SUCCEEDED 1", "m.b CANCELLED 1");
    assertThat(done()).containsExactly("fa");
    assertThat(job.apply(new AttemptCommand.ReportChildren(lost, List.of())))
        .isInstanceOf(Decision.Rejected.class);

    report("a", "REUSED");
    report("b", "RUNNING");
    assertThat(children()).containsExactly("m.a SUCCEEDED 1", "m.b RUNNING 2");
  }

  @Test
  void retriesReuseChildrenUntilAnUpstreamTaskRunsAgain() {
    job.submit("tasks: {load: {script: x}, m: {needs: load, dbt: {}}}");
    job.succeed("load");
    report("a", "SUCCEEDED");
    report("b", "FAILED");
    for (int retry = 0; retry < 2; retry++) {
      job.exit("m", 1);
      job.retry(Selection.UNFINISHED);
      assertThat(done()).containsExactly("fa");
    }
    job.exit("m", 1);
    job.retry(new Selection(List.of("load"), true, List.of()));
    job.succeed("load");
    assertThat(done()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"schedule: '@daily', 1", "on: {all: [a]}, 1", "on: {event: pushed}, 0", "'', 0"})
  void dbtStateGetsAHintInAJobThatStartsByItself(String keys, int hints) {
    String text = keys + "\ntasks: {m: {dbt: {state: prod}}}";
    assertThat(JobHints.mayApply(text)).isTrue();
    assertThat(JobHints.of((JobFile.Result.Good) JobDriver.read(text))).hasSize(hints);
  }

  @ParameterizedTest
  @CsvSource({
    "'{default: false}', 1",
    "true, 0",
    "'{default: false, help: x}', 1",
    "'{default: false, type: boolean}', 0",
    "north, 0"
  })
  void aFlagWithoutATypeGetsAHintIfDbtReadsIt(String declaration, int hints) {
    String text =
        "params: {p: %s}\ntasks: {m: {dbt: {}, params: {v: '${params.p}'}}}".formatted(declaration);
    assertThat(JobHints.mayApply(text)).isTrue();
    assertThat(JobHints.of((JobFile.Result.Good) JobDriver.read(text))).hasSize(hints);
  }

  @Test
  void progressOutlivesItsReportAndAnUpstreamRetry() {
    job.submit("tasks: {load: {script: x}, m: {needs: load, dbt: {}}}");
    job.succeed("load");
    var started =
        new ChildTask(
            "b",
            "model",
            TaskState.RUNNING,
            1,
            0,
            0,
            "fb",
            "",
            List.of("a"),
            List.of("from:b:1", "rest:fb:2"));
    job.apply(new AttemptCommand.ReportChildren(job.key("m"), List.of(started)));
    report("b", "FAILED");
    assertThat(RunCodec.decode(RunCodec.encode(job.run())).task(1).children().getFirst().needs())
        .containsExactly("a");
    assertThat(done()).containsExactly("from:b:1", "rest:fb:2");

    job.exit("m", 1);
    job.retry(new Selection(List.of("load"), true, List.of()));
    job.succeed("load");
    assertThat(done()).containsExactly("from:b:1");
  }

  @Test
  void theReportsOfADbtTaskFitAClusterThatIsBeingUpgraded() {
    job.submit("tasks: {m: {dbt: {}}}");
    var child =
        new ChildTask("b", "model", TaskState.RUNNING, 1, 0, 0, "fb", "", List.of("a"), List.of());
    var end = new AttemptCommand.ReportEnded(job.key("m"), Outcome.failed("x"), 0, 0);
    for (AttemptCommand report :
        List.of(
            new AttemptCommand.ReportChildren(job.key("m"), List.of(child)),
            end.with(end.outcome(), DatasetReport.NONE.with(List.of(Observation.of("b")))))) {
      ByteWriter out = new ByteWriter(64);
      OlderReports.at(FeatureLevel.L4, report).write(out);
      assertThat(out.newestFeature().filter(feature -> !FeatureLevel.L4.has(feature))).isEmpty();
      assertThat(OlderReports.at(FeatureLevel.L5, report)).isSameAs(report);
    }
  }
}
