package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.TaskVariables;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.TaskState;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The task keys {@code reads-vars} and {@code sets-vars}. */
class TaskVariablesTest {
  private final JobDriver driver = new JobDriver();

  private Map<String, String> current(String task) {
    return TaskVariables.current(
        driver.run(), driver.run().spec().indexOf(task), driver.state.values());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aLaterTaskReadsWhatAnAttemptHasSetHoweverThatEnded(int exitCode) {
    driver.set("team/gone", "old");
    driver.set("team/unnamed", "old");
    driver.set("other/mark", "of another namespace");
    driver.submit(
        """
        namespace: team
        tasks:
          set: {script: x, sets-vars: [mark, list, gone]}
          some: {script: echo $SIGNALBOX_VAR_mark, needs: set, when: all-done, reads-vars: [mark, list, gone]}
          all: {script: x, needs: set, when: all-done, reads-vars: "*"}
        """);

    String json = "{\"mark\": \"${secrets.a}\\n\", \"list\": [1], \"gone\": null}";
    driver.end("set", Outcome.exited(exitCode).with(Map.of(TaskVariables.OUTPUT, json)));

    assertThat(current("some"))
        .isEqualTo(Map.of("SIGNALBOX_VAR_mark", "${secrets.a}\n", "SIGNALBOX_VAR_list", "[1]"));
    assertThat(current("all")).hasSize(3).containsEntry("SIGNALBOX_VAR_unnamed", "old");
    assertThat(driver.run().values(0).texts()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"a\": 1, \"c\": 1}",
        "{\"a\": 1, \"other/b\": 1}",
        "{\"a\": 1, \"b\": \"\\u0000\"}",
        "[1]",
        "{\"a\": 1"
      })
  void anInvalidRequestFailsTheTaskAndSetsNothing(String json) {
    driver.submit("tasks: {set: {script: x, sets-vars: [a, b]}}");
    driver.output("set", TaskVariables.OUTPUT, json);
    assertThat(driver.task("set").state()).isEqualTo(TaskState.FAILED);
    assertThat(driver.task("set").message()).contains("cannot set the task's variables");
    assertThat(driver.state.values().all()).isEmpty();
  }

  @Test
  void withoutTheKeyTheOutputIsAnOrdinaryOne() {
    driver.submit("tasks: {set: {script: x}}");
    driver.output("set", TaskVariables.OUTPUT, "{\"a\": 1}");
    assertThat(driver.run().values(0).texts()).containsKey(TaskVariables.OUTPUT);
    assertThat(driver.state.values().all()).isEmpty();
  }
}
