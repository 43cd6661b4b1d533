package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.request.RequestRing;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestsTest {
  private final Story story = Story.withSlots(1);
  private final Submission one =
      Submission.of(JobSpec.of("job", Story.task("a"))).withRequestId("id");
  private final Command again = new RunCommand.SubmitRun(one);
  private final Command other = new RunCommand.SubmitRun(one.withPriority(1));

  @Test
  void theSameIdWithTheSameBodyGivesTheSameRun() {
    RunId id = story.submit(one);
    assertThat(story.apply(again)).isEqualTo(new Decision.Existing(id));
    assertThat(story.state.liveRuns()).isEqualTo(1);
  }

  @Test
  void theSameIdWithAnotherBodyIsRejected() {
    story.submit(one);
    assertThat(story.reject(other)).isEqualTo(Reason.REQUEST_CONFLICT);
  }

  @Test
  void theRunOfAnIdIsFoundWithAnotherBody() {
    assertThat(Requests.earlierRun(story.state, one.withPriority(1))).isEmpty();
    RunId id = story.submit(one);
    assertThat(Requests.earlierRun(story.state, one.withPriority(1))).contains(id);
  }

  @Test
  void anIdOutlivesItsRun() {
    RunId id = story.submit(one);
    story.attempt(id, 0, AttemptState.SUCCEEDED);
    assertThat(story.apply(again)).isEqualTo(new Decision.Existing(id));
  }

  @Test
  void anIdIsForgottenAfterADay() {
    RunId id = story.submit(one);
    story.nowMs += Requests.REMEMBERED_MS - 1;
    assertThat(story.apply(again)).isEqualTo(new Decision.Existing(id));
    story.nowMs += 1;
    assertThat(story.accept(other).run()).isNotNull().matches(run -> !run.id().equals(id));
    assertThat(story.reject(again)).isEqualTo(Reason.REQUEST_CONFLICT);
  }

  @Test
  void atLevel2AnIdOfOneCallIsForgottenAfterMinutes() {
    Story story = Story.withSlots(1, FeatureLevel.L2);
    Submission call = one.withRequestId("cli-1");
    RunId id = story.submit(call);
    story.nowMs += Requests.OF_ONE_CALL_REMEMBERED_MS - 1;
    assertThat(story.apply(new RunCommand.SubmitRun(call))).isEqualTo(new Decision.Existing(id));
    story.nowMs += 1;
    assertThat(story.submit(call)).isNotEqualTo(id);
  }

  @Test
  void oldIdsLeaveMemory() {
    for (int i = 0; i < 10; i++) {
      story.submit(one.withRequestId("id" + i));
    }
    story.pass(Requests.REMEMBERED_MS + 1);
    assertThat(story.state.requests().rings()).allMatch(ring -> ring.size() == 0);
  }

  @Test
  void submissionsWithoutAnIdAreAllNew() {
    story.submit(one.withRequestId(""));
    story.submit(one.withRequestId(""));
    assertThat(story.state.liveRuns()).isEqualTo(2);
  }

  @Test
  void aRejectedSubmissionDoesNotUseItsIdUp() {
    Submission elsewhere =
        Submission.of(
                new JobSpec(
                    "job", java.util.Map.of(), "later", 0, java.util.List.of(Story.task("a"))))
            .withRequestId("id");
    assertThat(story.reject(new RunCommand.SubmitRun(elsewhere))).isEqualTo(Reason.UNKNOWN_QUEUE);
    story.accept(new QueueCommand.ConfigureQueue("later", 1));
    assertThat(story.submit(elsewhere)).isEqualTo(new RunId(1));
  }

  @ParameterizedTest
  @EnumSource(names = {"L1", "L3"})
  void anIdWithTheCommandLinesPrefixLastsADay(FeatureLevel level) {
    Story story = Story.withSlots(1, level);
    Submission call = one.withRequestId("cli-1");
    RunId id = story.submit(call);
    story.nowMs += Requests.REMEMBERED_MS - 1;
    assertThat(story.apply(new RunCommand.SubmitRun(call))).isEqualTo(new Decision.Existing(id));
  }

  @Test
  void idsOfTheCommandLineLeaveHalfOfTheCapacityToOthers() {
    RequestRing day = story.state.requests().rings().getFirst();
    for (long i = 0; i < Requests.COUNT_MAX / 2; i++) {
      day.add(new Requests.Entry(i, i, new RunId(1), 0, story.nowMs));
    }
    Submission call = one.withRequestId("cli-1");
    RunId id = story.submit(call);
    assertThat(story.apply(new RunCommand.SubmitRun(call))).isEqualTo(new Decision.Existing(id));
    assertThat(day.size()).isEqualTo(Requests.COUNT_MAX / 2);
  }

  @ParameterizedTest
  @EnumSource(FeatureLevel.class)
  void anIdSurvivesARaiseOfTheLevel(FeatureLevel level) {
    Story story = Story.withSlots(1, level);
    Submission call = one.withRequestId("cli-1");
    RunId id = story.submit(call);
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    assertThat(story.apply(new RunCommand.SubmitRun(call))).isEqualTo(new Decision.Existing(id));
  }
}
