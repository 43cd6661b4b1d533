package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCommand;
import dev.signalbox.core.alert.Digest;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Outbox;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.warning.Warning;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which alerts registered jobs send, and when. */
class AlertsTest {
  static final AlertChannel OPS =
      new AlertChannel("ops", AlertEvent.USUAL, List.of(AlertChannel.ALL), false, 60_000);

  private static final AlertChannel TEAM =
      new AlertChannel("team", AlertEvent.USUAL, List.of("team-a"), false, 60_000);

  private final Story story = Story.withSlots(5);

  static Command channels(AlertChannel... channels) {
    return new AlertCommand.ConfigureAlerts(List.of(channels));
  }

  private void registerJobs(String... jobs) {
    for (String job : jobs) {
      story.registerJobs(Story.definition(job, Story.task("a")));
    }
  }

  private RunId end(String job, AttemptState end) {
    RunId run = story.submit(job);
    story.attempt(run, 0, end);
    return run;
  }

  private Outbox box(String channel) {
    return story.state.alerts().outbox(channel).orElseThrow();
  }

  private Digest owed() {
    return box("ops").owed();
  }

  private void deliver() {
    assertThat(owed().isEmpty()).isFalse();
    story.accept(new AlertCommand.AlertTried("ops", owed().number(), ""));
  }

  @Test
  void batchesAThousandFailuresIntoOneMessageAndRecoveryIntoAnother() {
    story.accept(channels(OPS));
    for (int job = 0; job < 1_000; job++) {
      registerJobs("job" + job);
      story.pass(60);
      end("job" + job, AttemptState.FAILED);
      end("job" + job, AttemptState.FAILED);
    }
    assertThat(story.state.nextDueMs()).hasValue(story.nowMs + 60);
    assertThat(owed().isEmpty()).isTrue();
    story.pass(60);
    assertThat(owed().count(AlertEvent.FAILURE)).isEqualTo(1_000);
    assertThat(owed().incidents()).hasSize(Digest.OF_A_KIND_MAX);
    Incident first = owed().incidents().getFirst();
    assertThat(first.job()).isEqualTo("job0");
    assertThat(first.run()).isEqualTo(1);
    assertThat(first.detail()).isEqualTo("task a: exit code 1");
    deliver();

    for (int job = 0; job < 1_000; job++) {
      end("job" + job, AttemptState.FAILED);
      end("job" + job, AttemptState.SUCCEEDED);
      end("job" + job, AttemptState.SUCCEEDED);
    }
    story.pass(59_999);
    assertThat(owed().isEmpty()).isTrue();
    story.pass(1);
    assertThat(owed().count(AlertEvent.FAILURE)).isZero();
    assertThat(owed().count(AlertEvent.RECOVERY)).isEqualTo(1_000);
    assertThat(owed().incidents().getFirst().detail()).startsWith("after 3 failed since 1970-");
    deliver();
    assertThat(story.state.nextDueMs()).isEmpty();
    assertThat(story.state.alerts().failing()).isEmpty();
  }

  @Test
  void aMessageStaysAsItIsUntilItIsDelivered() {
    story.accept(channels(OPS));
    registerJobs("a", "b");
    end("a", AttemptState.FAILED);
    story.pass(3_000);
    Digest first = owed();
    end("b", AttemptState.FAILED);
    story.accept(new AlertCommand.AlertTried("ops", first.number(), "connection refused"));
    story.pass(600_000);
    assertThat(owed()).isEqualTo(first);
    assertThat(box("ops").error()).isEqualTo("connection refused");
    // No timer is due while the delivery is pending.
    assertThat(story.state.nextDueMs()).isEmpty();

    deliver();
    assertThat(box("ops").error()).isEmpty();
    story.pass(0);
    assertThat(owed().incidents()).extracting(Incident::job).containsExactly("b");
    // A late duplicate report for the first message arrives.
    story.accept(new AlertCommand.AlertTried("ops", first.number(), ""));
    assertThat(owed().isEmpty()).isFalse();
  }

  private static Outbox afterDrop(FeatureLevel level) {
    Story story = Story.withSlots(1, level);
    story.accept(channels(OPS));
    story.registerJobs(Story.definition("a", Story.task("a")));
    story.attempt(story.submit("a"), 0, AttemptState.FAILED);
    story.pass(3_000);
    story.accept(
        new AlertCommand.AlertTried("ops", story.nowMs, "dropped the last message: HTTP 400"));
    return story.state.alerts().outbox("ops").orElseThrow();
  }

  @Test
  void droppedMessageIsNeitherPendingNorDeliveredFromLevel3() {
    Outbox box = afterDrop(FeatureLevel.L3);
    assertThat(box.owed().isEmpty()).isTrue();
    assertThat(box.deliveredMs()).isZero();
    assertThat(box.error()).endsWith("HTTP 400");
    assertThat(afterDrop(FeatureLevel.L2).owed().isEmpty()).isFalse();
  }

  @Test
  void nightlyFailureAlertsEachTime() {
    story.accept(channels(OPS));
    registerJobs("nightly");
    end("nightly", AttemptState.FAILED);
    story.pass(3_000);
    deliver();
    story.pass(3_600_000);
    end("nightly", AttemptState.FAILED);
    assertThat(box("ops").gathering().isEmpty()).isTrue();
    story.pass(23 * 3_600_000);
    end("nightly", AttemptState.FAILED);
    assertThat(box("ops").gathering().incidents().getFirst().detail())
        .startsWith("task a: exit code 1 (failed 3 times since ");
  }

  @Test
  void jobSelectsItsChannelsAndEvents() {
    AlertChannel silent = new AlertChannel("asked", List.of(), List.of(), false, 60_000);
    story.accept(channels(silent, OPS, TEAM));
    JobSpec spec = JobSpec.of("team-a/load", Story.task("a"));
    JobAlerts own = new JobAlerts(List.of(AlertEvent.SUCCESS), List.of("ops", "asked"));
    story.registerJobs(new JobDefinition(spec, 0, Schedule.NONE, own, "", ""));
    end("team-a/load", AttemptState.FAILED);
    assertThat(box("asked").gathering().isEmpty()).isTrue();
    assertThat(box("ops").gathering().isEmpty()).isTrue();
    assertThat(box("team").gathering().count(AlertEvent.FAILURE)).isEqualTo(1);
    end("team-a/load", AttemptState.SUCCEEDED);
    assertThat(box("asked").gathering().count(AlertEvent.SUCCESS)).isEqualTo(1);
    assertThat(box("ops").gathering().count(AlertEvent.SUCCESS)).isEqualTo(1);
    assertThat(box("team").gathering().count(AlertEvent.RECOVERY)).isEqualTo(1);

    registerJobs("other");
    end("other", AttemptState.FAILED);
    assertThat(box("team").gathering().count(AlertEvent.FAILURE)).isEqualTo(1);
    assertThat(box("ops").gathering().count(AlertEvent.FAILURE)).isEqualTo(1);
  }

  @Test
  void unregisteredRunsAlertOnlyChannelsThatOptIn() {
    AlertChannel all = new AlertChannel("all", AlertEvent.USUAL, List.of(), true, 60_000);
    story.accept(channels(OPS, all));
    RunId run = story.submit(Story.task("a"));
    story.attempt(run, 0, AttemptState.FAILED);
    assertThat(box("ops").gathering().isEmpty()).isTrue();
    assertThat(box("all").gathering().incidents()).hasSize(1);
    // A cancelled run raises no alert.
    story.cancel(story.submit(Story.task("a")));
    assertThat(box("all").gathering().incidents()).hasSize(1);
    assertThat(story.state.alerts().failing()).isEmpty();
  }

  /** An older run's success does not show that the job works now. */
  @Test
  void aRunThatHadBegunBeforeTheFailureIsNoRecovery() {
    story.accept(channels(OPS));
    registerJobs("job");
    RunId slow = story.submit("job");
    story.pass(1);
    end("job", AttemptState.FAILED);
    story.attempt(slow, 0, AttemptState.SUCCEEDED);
    assertThat(box("ops").gathering().count(AlertEvent.RECOVERY)).isZero();
    end("job", AttemptState.SUCCEEDED);
    assertThat(story.state.alerts().failing()).isEmpty();
  }

  @Test
  void jobDeletedWhileRunningStillAlertsOnFailure() {
    story.accept(channels(OPS, TEAM));
    registerJobs("job");
    RunId run = story.submit("job");
    story.accept(TransitionCases.away("job", 1));
    story.attempt(run, 0, AttemptState.FAILED);
    assertThat(box("ops").gathering().count(AlertEvent.FAILURE)).isEqualTo(1);
    assertThat(box("team").gathering().isEmpty()).isTrue();
    assertThat(story.state.alerts().failing()).isEmpty();
  }

  @Test
  void aServerThatIsDownIsStoredAsAServerAndReportedOnce() {
    story.accept(
        channels(OPS, new AlertChannel("one", AlertEvent.USUAL, List.of("default"), false, 1)));
    story.accept(new AlertCommand.ReportServer("n2", true, "why"));
    story.accept(new AlertCommand.ReportServer("n2", true, "again"));

    var restored = StateBytes.read(StateBytes.of(story.state)).alerts();
    assertThat(restored.serversDown()).containsExactly("n2");
    assertThat(restored.failing()).isEmpty();
    assertThat(restored.outboxes()).isEqualTo(story.state.alerts().outboxes());
    assertThat(box("ops").gathering().incidents())
        .extracting(Incident::server)
        .containsExactly("n2");
    assertThat(box("one").gathering().isEmpty()).isTrue();

    story.accept(new AlertCommand.ReportServer("n2", false, ""));
    assertThat(story.state.alerts().serversDown()).isEmpty();
  }

  @Test
  void deletionRemovesAlertState() {
    registerJobs("job");
    end("job", AttemptState.FAILED);
    assertThat(story.state.alerts().failing()).isEmpty();
    story.accept(channels(OPS));
    end("job", AttemptState.FAILED);
    assertThat(story.state.alerts().failing()).hasSize(1);
    story.accept(TransitionCases.away("job", 1));
    assertThat(story.state.alerts().failing()).isEmpty();
    assertThat(box("ops").gathering().isEmpty()).isFalse();
    story.accept(channels(TEAM));
    assertThat(story.state.alerts().outboxes())
        .extracting(b -> b.channel().name())
        .containsExactly("team");
    story.accept(channels());
    assertThat(story.state.alerts().outboxes()).isEmpty();
  }

  private void end(String job, Map<String, String> params, AttemptState end) {
    Submission run = Submission.of(story.state.jobs().get(job).orElseThrow().spec());
    story.attempt(story.submit(run.withParams(params).withOrigin(Origin.ofVersion(1))), 0, end);
  }

  private void backfill(String id, AttemptState end) {
    var order = new BackfillOrder(id, "job", "", 1, false, List.of(new Tick(2_000, 1_000, 0)));
    story.accept(new ScheduleCommand.BeginBackfill(order));
    story.attempt(story.state.runs().lastEntry().getValue().id(), 0, end);
  }

  private List<AlertEvent> gathered() {
    return box("ops").gathering().incidents().stream().map(Incident::event).toList();
  }

  @Test
  void aFailedBackfillDoesNotSilenceTheJob() {
    story.accept(channels(OPS));
    registerJobs("job");
    backfill("first", AttemptState.FAILED);
    end("job", AttemptState.FAILED);
    assertThat(gathered()).containsExactly(AlertEvent.FAILURE, AlertEvent.FAILURE);
  }

  @Test
  void aFailureThatABackfillHasRepairedDoesNotSilenceTheNext() {
    story.accept(channels(OPS));
    registerJobs("job");
    end("job", new Tick(2_000, 1_000, 0).params(), AttemptState.FAILED);
    backfill("repair", AttemptState.SUCCEEDED);
    end("job", AttemptState.FAILED);
    assertThat(gathered())
        .containsExactlyInAnyOrder(AlertEvent.FAILURE, AlertEvent.RECOVERY, AlertEvent.FAILURE);
  }

  @Test
  void aWarningAlertsWhenItsCodeIsNewForTheJob() {
    story.accept(
        channels(
            new AlertChannel(
                "ops", List.of(AlertEvent.WARNING), List.of(AlertChannel.ALL), false, 1),
            TEAM));
    registerJobs("job");
    for (String code : List.of("few", "few", "", "few", "odd", "after a week", "few")) {
      if (code.startsWith("after")) {
        story.nowMs += 8 * 24 * 3_600_000L;
      }
      RunId run = story.submit("job");
      Outcome done = Outcome.exited(0);
      story.assign(run, 0);
      Outcome end = Warning.isCode(code) ? done.withWarning(new Warning(code, "", "x", 0)) : done;
      story.accept(new AttemptCommand.ReportEnded(story.key(run, 0), end, 0, 0));
    }
    assertThat(box("ops").gathering().incidents())
        .map(Incident::detail)
        .containsExactly("few: task a: x", "odd: task a: x", "few: task a: x");
  }

  @Test
  void eachConcurrencyKeyFailsAndRecoversByItself() {
    story.accept(channels(OPS));
    var limits = new RunLimits("${params.customer}", 1, RunLimits.WhenFull.WAIT);
    story.registerJobs(
        new JobDefinition(JobSpec.of("job", Story.task("a")).withLimits(limits), 0, "", ""));
    end("job", Map.of("customer", "x"), AttemptState.FAILED);
    end("job", Map.of("customer", "y"), AttemptState.FAILED);
    end("job", Map.of("customer", "y"), AttemptState.FAILED);
    end("job", Map.of("customer", "z"), AttemptState.SUCCEEDED);
    assertThat(gathered()).containsExactly(AlertEvent.FAILURE, AlertEvent.FAILURE);

    end("job", Map.of("customer", "x"), AttemptState.SUCCEEDED);
    assertThat(gathered()).containsOnlyOnce(AlertEvent.RECOVERY);
    assertThat(story.state.alerts().failing()).hasSize(1);
  }
}
