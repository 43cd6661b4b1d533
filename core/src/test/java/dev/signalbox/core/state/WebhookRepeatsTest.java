package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class WebhookRepeatsTest {
  private static final Submission OF_CLIENT =
      Submission.of(JobSpec.of("job", Story.task("t")))
          .withRequestId(Requests.OF_WEBHOOK_BODY + "1");
  private static final Submission DELIVERY = RunMetadata.startedByWebhook(OF_CLIENT);

  private static void assertRepeats(Story story, Submission submission, RunId run) {
    assertThat(story.apply(new RunCommand.SubmitRun(submission)))
        .isEqualTo(new Decision.Existing(run));
  }

  @Test
  void aBodyIdentifiesItsRunUntilThatEnds() throws IOException {
    Story story = Story.withSlots(1);
    RunId first = story.submit(DELIVERY);
    assertRepeats(story, DELIVERY, first);
    story.cancel(first);
    RunId second = story.submit(DELIVERY);
    assertThat(second).isNotEqualTo(first);
    assertRepeats(story, DELIVERY, second);
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(Requests.earlierRun(restored, DELIVERY)).contains(second);
  }

  @Test
  void aClientsRequestIdLastsWhateverItStartsWith() {
    Story story = Story.withSlots(1);
    RunId run = story.submit(OF_CLIENT);
    story.cancel(run);
    assertRepeats(story, OF_CLIENT, run);
  }

  @Test
  void atLevelFourABodyIdentifiesAnEndedRun() {
    Story story = Story.withSlots(1, FeatureLevel.L4);
    RunId run = story.submit(DELIVERY);
    story.cancel(run);
    assertRepeats(story, DELIVERY, run);
  }
}
