package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillCodec;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that runs record their caller, and that request ids are scoped by namespace. */
class StartedByTest {
  private final Story story = Story.withSlots(1);

  private static Submission submission(String job, String caller) {
    return Submission.of(JobSpec.of(job, Story.task("a")))
        .withRequestId("day-1")
        .withStartedBy(caller);
  }

  private Decision submit(String job, String caller) {
    return story.apply(new RunCommand.SubmitRun(submission(job, caller)));
  }

  @Test
  void theCallerIsStoredButIsNotPartOfTheRequestsHash() {
    Run run = Run.submitted(new RunId(1), submission("etl/load", "etl-user"), 1, 1);

    assertThat(RunCodec.decode(RunCodec.encode(run)).submission()).isEqualTo(run.submission());
    assertThat(RunCodec.bodyHash(run.submission()))
        .isEqualTo(RunCodec.bodyHash(submission("etl/load", "")));
  }

  @Test
  void aCallerNeedsItsFeature() {
    ByteWriter out = new ByteWriter(64);
    RunCodec.writeSubmission(submission("etl/load", "etl-user"), out);

    assertThat(out.newestFeature()).contains(Feature.AUTH);
  }

  @Test
  void eachNamespaceHasItsOwnRequestIds() {
    assertThat(submit("etl/load", "etl-user")).isInstanceOf(Decision.Accepted.class);
    assertThat(submit("sales/load", "sales-user")).isInstanceOf(Decision.Accepted.class);

    assertThat(submit("etl/load", "etl-ci")).isEqualTo(new Decision.Existing(new RunId(1)));
    assertThat(submit("sales/load", "sales-user")).isEqualTo(new Decision.Existing(new RunId(2)));
    assertThat(submit("etl/other", "etl-user"))
        .isEqualTo(new Decision.Rejected(Decision.Reason.REQUEST_CONFLICT, "day-1"));
  }

  @Test
  void anAnonymousSubmissionCanBeRepeatedWithATokenAndBlocksNobody() {
    submit("etl/load", "");

    assertThat(submit("etl/load", "etl-user")).isEqualTo(new Decision.Existing(new RunId(1)));
    assertThat(submit("sales/load", "sales-user")).isInstanceOf(Decision.Accepted.class);
  }

  @Test
  void theRunsOfABackfillHaveItsCaller() {
    story.registerJobs(Story.definition("job", Story.task("a")));
    var order =
        new BackfillOrder(
            "", "job", "", 1, false, List.of(new Tick(2_000, 1_000, 0)), "etl-user", Map.of());
    ByteWriter out = new ByteWriter(64);
    BackfillCodec.write(order, out);

    story.accept(
        new ScheduleCommand.BeginBackfill(
            BackfillCodec.readOrder(new ByteReader(out.toByteArray()))));

    assertThat(story.state.run(new RunId(1)).orElseThrow().submission().origin().startedBy())
        .isEqualTo("etl-user");
  }
}
