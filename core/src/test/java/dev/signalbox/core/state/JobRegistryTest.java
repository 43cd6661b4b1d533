package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobRegistry;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobRegistryTest {
  private final Story story = Story.withSlots(2);

  private RegisteredJob job() {
    return story.state.jobs().get("job").orElseThrow();
  }

  private static JobDefinition definition(int tasks) {
    return Story.definition(
        "job",
        java.util.stream.IntStream.range(0, tasks)
            .mapToObj(i -> Story.task("t" + i))
            .toArray(dev.signalbox.core.job.TaskSpec[]::new));
  }

  @Test
  void everyChangeCreatesAVersionWithAuthorAndTime() {
    story.registerJobs(definition(1));
    story.nowMs += 5_000;
    story.registerJobs(definition(2));
    assertThat(job().versions())
        .extracting(JobVersion::number, JobVersion::author, JobVersion::timeMs)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple(1, "ann", Story.START_MS),
            org.assertj.core.groups.Tuple.tuple(2, "ann", Story.START_MS + 5_000));
    assertThat(job().spec().tasks()).hasSize(2);
  }

  @Test
  void unchangedJobIsANoOpRegardlessOfExpectedVersion() {
    story.registerJobs(definition(1));
    assertThat(story.registerJobs(definition(1)).events()).isEmpty();
    JobChange late = new JobChange("job", 0, definition(1));
    assertThat(story.accept(new RegistryCommand.ChangeJobs(List.of(late), "bob")).events())
        .isEmpty();
  }

  @Test
  void changesAreAtomic() {
    story.registerJobs(definition(1));
    List<JobChange> changes =
        List.of(
            new JobChange("new", 0, Story.definition("new", Story.task("a"))),
            new JobChange("job", 0, definition(2)));
    assertThat(story.reject(new RegistryCommand.ChangeJobs(changes, "bob")))
        .isEqualTo(Reason.JOB_CHANGED);
    assertThat(story.state.jobs().all()).hasSize(1);
  }

  @Test
  void theOldestVersionsAreForgotten() {
    for (int i = 1; i <= JobRegistry.VERSIONS_MAX + 5; i++) {
      story.registerJobs(definition(i));
    }
    assertThat(job().versions()).hasSize(JobRegistry.VERSIONS_MAX);
    assertThat(job().versions().getFirst().number()).isEqualTo(6);
  }

  @Test
  void runsOfAPausedJobWaitAndOthersDoNot() {
    story.registerJobs(definition(1));
    RunId before = story.submit("job");
    story.accept(new RegistryCommand.PauseJob("job", true));
    RunId after = story.submit("job");
    RunId other = story.submit(JobSpec.of("job", Story.task("a")).tasks().getFirst());
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(story.run(before).state()).isEqualTo(RunState.QUEUED);
    assertThat(story.run(after).state()).isEqualTo(RunState.QUEUED);
    assertThat(story.run(other).state()).isEqualTo(RunState.RUNNING);
    story.accept(new RegistryCommand.PauseJob("job", false));
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    assertThat(story.run(before).state()).isEqualTo(RunState.RUNNING);
  }

  @Test
  void runsThatWaitForAPausedJobNeverBeginWhenItIsDeleted() {
    story.registerJobs(definition(1));
    story.accept(new RegistryCommand.PauseJob("job", true));
    RunId run = story.submit("job");
    story.accept(new RegistryCommand.ChangeJobs(List.of(new JobChange("job", 1, null)), "ann"));
    assertThat(story.run(run).state()).isEqualTo(RunState.CANCELLED);
    assertThat(story.run(run).message()).contains("deleted while it was paused");
  }

  @Test
  void tenThousandJobsAreOneEntryOfTheLog() {
    List<JobChange> changes = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      String name = "job-" + i;
      JobDefinition definition = Story.definition(name, Story.task("extract"), Story.task("load"));
      String text = definition.text() + "\n" + "# what it is for, in many words\n".repeat(20);
      changes.add(
          new JobChange(name, 0, new JobDefinition(definition.spec(), 0, text, "/srv/jobs")));
    }
    Command command = new RegistryCommand.ChangeJobs(changes, "ann");
    byte[] bytes = new Entry(1, List.of(command)).encode();
    assertThat(bytes).hasSizeLessThan(1_000_000);
    assertThat(Entry.decode(bytes).commands()).containsExactly(command);
  }
}
