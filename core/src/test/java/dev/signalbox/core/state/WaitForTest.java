package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.reason.Reason;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.SpecCheck;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests wait-for tasks, which use no slots and survive the loss of their worker. */
class WaitForTest {
  private static final WorkerId OTHER = new WorkerId("w2");

  private final Story story = Story.withSlots(1);

  private static TaskSpec wait(String name) {
    return TaskSpec.of(name, new Action.Probe("/data/" + name, "", "", 30_000));
  }

  private void place() {
    var fill = new AttemptCommand.FillSlots(List.of(Story.WORKER, OTHER));
    if (story.applyAlone(fill) instanceof Decision.Accepted accepted
        && accepted.events().isEmpty()) {
      AssignmentPlanner.plan(story.state, fill).ifPresent(story::accept);
    }
  }

  @Test
  void waitTasksNeedNoSlots() {
    RunId busy = story.submit(Story.task("a").withRunsOn("worker=w1"));
    RunId waits = story.submit(wait("w"), Story.task("b", "w"));
    place();
    assertThat(story.tasks(busy)).isEqualTo("a=RUNNING");
    assertThat(story.tasks(waits)).isEqualTo("w=RUNNING b=WAITING");
    story.ended(busy, 0, AttemptState.SUCCEEDED);
    assertThat(story.state.workers()).allMatch(worker -> worker.free() == 1);
    story.ended(waits, 0, AttemptState.SUCCEEDED);
    assertThat(story.state.workers()).allMatch(worker -> worker.free() == 1);
  }

  @Test
  void thousandsOfWaitsSpreadOverWorkersAndBlockNoTasks() {
    story.accept(new QueueCommand.RegisterWorker(OTHER, 0));
    TaskSpec[] many =
        IntStream.range(0, 5_000).mapToObj(i -> wait("w" + i)).toArray(TaskSpec[]::new);
    RunId waits = story.submit(many);
    place();
    story.accept(new QueueCommand.RegisterWorker(OTHER, 3));
    RunId works = story.submit(Story.task("a"));
    place();
    assertThat(story.run(works).state()).isEqualTo(RunState.RUNNING);
    assertThat(story.run(waits).tasks().running())
        .as("two entries of 1,000 tasks, less the other run's")
        .isEqualTo(1_999);
    while (story.state.placeable(Story.START_MS)) {
      place();
    }
    assertThat(story.run(waits).tasks().running()).isEqualTo(5_000);
    assertThat(story.state.workers()).allMatch(worker -> worker.held().size() >= 2_500);
  }

  @Test
  void lostWorkerNeitherFailsAWaitNorResetsItsTimeout() {
    RunId run = story.submit(wait("w").withTimeoutMs(10_000));
    place();
    story.started(run, 0);
    story.nowMs += 8_000;
    story.accept(new AttemptCommand.LoseWorker(Story.WORKER, 0));
    assertThat(story.tasks(run)).isEqualTo("w=READY");
    story.accept(new QueueCommand.RegisterWorker(OTHER, 1));
    place();
    story.started(run, 0);
    assertThat(story.attempt(run, 0).worker()).isEqualTo(OTHER);
    story.pass(1_999);
    assertThat(story.attempt(run, 0).stop().requested()).isFalse();
    story.pass(1);
    assertThat(story.attempt(run, 0).stop().requested()).isTrue();
    story.ended(run, 0, AttemptState.TIMED_OUT);
    assertThat(story.run(run).message()).contains("timed out after 10s");
  }

  @Test
  void waitReasonNamesTheTargetWithoutSecrets() {
    Action.Probe url = new Action.Probe("", "https://${params.host}/ready?key=secret", "", 60_000);
    RunId run =
        story.submit(
            Submission.of(JobSpec.of("j", TaskSpec.of("w", url))).withParams(Map.of("host", "h")));
    place();
    assertThat(story.why(run))
        .singleElement()
        .extracting(Reason::text)
        .isEqualTo(
            "waits for https://h/ready; worker w1 checks every 1m and writes the results to the"
                + " task's log");
  }

  @Test
  void rejectsInvalidWaitSettings() {
    assertThat(problems(wait("w"))).isEmpty();
    assertThat(problems(wait("w").withRetry(new RetryPolicy(1, 0, 1, 0, 0))))
        .contains("accepts only needs");
    assertThat(problems(TaskSpec.of("w", new Action.Probe("", "", "", 1_000))))
        .contains("either file or url");
    assertThat(problems(TaskSpec.of("w", new Action.Probe("a", "", "", 1_000))))
        .contains("absolute");
    assertThat(problems(TaskSpec.of("w", new Action.Probe("/a", "", "", 999))))
        .contains("at least 1s");
    assertThat(problems(TaskSpec.of("w", new Action.Probe("/a", "", "x", 1_000)))).contains("url");
    assertThat(problems(TaskSpec.of("w", new Action.Probe("", "http://u:p@h/", "", 1_000))))
        .contains("without a user");
  }

  private static String problems(TaskSpec task) {
    return SpecCheck.check(JobSpec.of("j", task)).toString().replace("[]", "");
  }
}
