package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.taskstate.SetTaskState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code state-key} and {@code renamed-from} select a task's saved values. */
class StateNamesTest {
  private static final String TASK = "state: {last: '0'}, command: [x, '${state.last}']";

  private final JobDriver jobs = new JobDriver();

  private List<String> stored(String job) {
    return jobs.state.taskStates().ofJob(job).stream().map(each -> each.key().task()).toList();
  }

  private static List<String> hints(String text) {
    assertThat(JobHints.mayApply(text)).isTrue();
    return JobHints.of((JobFile.Result.Good) JobDriver.read(text));
  }

  @Test
  void eachKeyHasItsOwnStateAndLock() throws Exception {
    JobSpec job = JobDriver.parse("tasks: {sync: {state-key: '${params.customer}', " + TASK + "}}");
    RunId first = jobs.submit(Submission.of(job).withParams(Map.of("customer", "acme")));
    jobs.submit(Submission.of(job).withParams(Map.of("customer", "a@b")));
    jobs.output("sync", "last", "3");
    jobs.current = first;
    assertThat(jobs.arguments("sync")).containsExactly("0");
    jobs.output("sync", "last", "4");
    assertThat(stored("job")).containsExactly("sync@a%40b", "sync@acme");
    assertThat(JobParameters.required(job)).containsExactly("customer");
  }

  @Test
  void concurrencyKeysThatShareAStateGetAHint() {
    String job = "concurrency: ${params.customer}\ntasks: {sync: {%s" + TASK + "}}";
    assertThat(hints(job.formatted("")))
        .singleElement()
        .asString()
        .contains("state-key: ${params.customer}");
    assertThat(hints(job.formatted("state-key: '${params.region}', "))).hasSize(1);
    assertThat(hints(job.formatted("state-key: '${params.customer}', "))).isEmpty();
    assertThat(hints(job.formatted("state-key: shared, "))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a: {script: x, state-key: k}",
        "a: {script: x, state: {n: 0}, state-key: '${vars.v}'}",
        "a: {script: x, state: {n: 0}, state-key: '${params.p | upper}'}",
        "a: {script: x, renamed-from: b}, b: {script: x}",
        "a: {script: x, renamed-from: c}, b: {script: x, renamed-from: c}"
      })
  void keysThatCannotWorkAreRejected(String tasks) {
    assertThat(JobDriver.read("tasks: {" + tasks + "}")).isNotInstanceOf(JobFile.Result.Good.class);
  }

  @Test
  void aRenamedTaskKeepsItsStateAndItsResult() throws Exception {
    String job = "tasks: {%s: {for-each: [i], %s" + TASK + "}, load: {needs: %1$s, script: x}}";
    jobs.register(job.formatted("old", ""));
    jobs.submit(job.formatted("old", ""));
    jobs.output("old.i", "last", "3");
    String renamed = job.formatted("new", "renamed-from: old, ");
    assertThat(jobs.change(renamed).toString()).contains("while run r1 is active");
    jobs.exit("load", 1);
    Run failed = jobs.run();
    jobs.register(renamed);
    assertThat(stored("job")).containsExactly("new.i");
    assertThat(
            jobs.retry(failed, JobDriver.parse(renamed), Selection.UNFINISHED, Map.of())
                .plan()
                .tasks())
        .containsExactly("load");
    jobs.exit("load", 1);
    jobs.retry(Selection.ALL);
    assertThat(jobs.arguments("new.i")).containsExactly("0");
    jobs.exit("new.i", 1);
    jobs.register(job.formatted("old", ""));
    assertThat(stored("job")).as("after a rollback").containsExactly("old.i");
  }

  @Test
  void aRenamedTaskOfANestedJobKeepsItsState() throws Exception {
    jobs.register("name: inner\ntasks: {old: {" + TASK + "}}");
    jobs.submit("tasks: {a: {job: inner}}");
    jobs.output("a.old", "last", "3");
    jobs.register("name: inner\ntasks: {new: {renamed-from: old, " + TASK + "}}");
    jobs.submit("tasks: {a: {job: inner}}");
    assertThat(jobs.arguments("a.new")).containsExactly("3");
    assertThat(stored("job")).containsExactly("a.new");
  }

  @Test
  void aRenamedJobKeepsItsStatePauseAndVersions() {
    String job = "{name: %s, schedule: '0 3 * * *', " + TASK + "}";
    jobs.register(job.formatted("old"));
    jobs.apply(new SetTaskState(new StateKey("old", "old"), Map.of("last", "3"), "ann"));
    jobs.apply(new RegistryCommand.PauseJob("old", true));
    long knownMs = jobs.state.plans().get("old").orElseThrow().knownMs();
    jobs.pass(60_000);
    String renamed = job.formatted("new, renamed-from: old");
    assertThat(jobs.change(renamed)).isInstanceOf(Decision.Rejected.class);
    assertThat(jobs.change(renamed, new JobChange("old", 1, null)))
        .isInstanceOf(Decision.Accepted.class);

    assertThat(stored("new")).containsExactly("new");
    assertThat(jobs.state.jobs().isPaused("new")).isTrue();
    assertThat(jobs.state.jobs().get("new").orElseThrow().latest().number()).isEqualTo(2);
    assertThat(jobs.state.plans().get("new").orElseThrow().knownMs()).isEqualTo(knownMs);
    jobs.register(job.formatted("new"));
    assertThat(jobs.state.jobs().namesOf("new")).containsExactly("new", "old");
    jobs.register(job.formatted("old"));
    assertThat(jobs.state.jobs().namesOf("new")).containsExactly("new");
  }
}
