package dev.signalbox.core.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobParametersTest {
  @Test
  void acceptsScheduleParametersBesideDeclaredOnes() {
    JobSpec job =
        new JobSpec(
            "nightly",
            Map.of("shop", "north"),
            JobSpec.QUEUE_DEFAULT,
            0,
            List.of(TaskSpec.of("load", new Action.Script("./load.sh"))));
    // Users can pass these parameters by hand, to repeat a scheduled run.
    assertThat(
            JobParameters.problem(
                job,
                Map.of(
                    "tick", "2026-01-31T03:00:00Z",
                    "window_start", "2026-01-30T03:00:00Z",
                    "window_end", "2026-01-31T03:00:00Z")))
        .isEmpty();
    assertThat(JobParameters.problem(job, Map.of("tock", "x")))
        .hasValueSatisfying(problem -> assertThat(problem).contains("no parameter \"tock\""));
  }

  @Test
  void missingOutputMessageDependsOnFeatureLevel() {
    ExpressionException missing =
        catchThrowableOfType(
            ExpressionException.class,
            () -> Resolver.plain(Scope.of(Values.NONE)).text("${tasks.load.rows}"));
    assertThat(LevelRules.at(FeatureLevel.L3).common().texts().of(missing))
        .startsWith("task \"load\" has no output \"rows\"; set it with: echo rows=");
    assertThat(LevelRules.at(FeatureLevel.L2).common().texts().of(missing))
        .startsWith("task \"load\" has handed on no \"rows\"; it does with: echo rows=");
  }
}
