package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a job's assets are stored without duplication. */
class AssetsTest {
  private final Story story = Story.withSlots(8);

  /** Creates incompressible assets. */
  private static Assets files(int seed, int bytes) {
    byte[] content = new byte[bytes];
    new Random(seed).nextBytes(content);
    return Assets.of(Map.of("lib/a.bin", content));
  }

  private static JobDefinition job(String name, Assets assets) {
    JobSpec spec = JobSpec.of(name, Story.task("a")).withAssets(assets);
    return new JobDefinition(spec, 0, "assets: [lib/]", "");
  }

  private Submission run(String job) {
    var kept = story.state.jobs().get(job).orElseThrow();
    JobSpec named = Assets.map(kept.spec(), Assets::reference);
    return Submission.of(named).withOrigin(Origin.ofVersion(kept.latest().number()));
  }

  @Test
  void filesAreKeptExactly() {
    Assets assets = files(1, Assets.BYTES_MAX);
    byte[] content = new byte[Assets.BYTES_MAX];
    new Random(1).nextBytes(content);
    assertThat(assets.files()).containsOnlyKeys("lib/a.bin");
    assertThat(assets.files().get("lib/a.bin")).isEqualTo(content);
    assertThat(assets).isEqualTo(files(1, Assets.BYTES_MAX)).isNotEqualTo(files(2, 1));
  }

  @Test
  void registeredJobRunGetsAssetsFromItsVersion() {
    story.registerJobs(job("j", files(1, 100_000)));
    Submission submission = run("j");
    assertThat(Entry.encode(new RunCommand.SubmitRun(submission))).hasSizeLessThan(200);
    story.registerJobs(job("j", files(2, 100_000)));
    RunId id = story.submit(submission);
    assertThat(story.run(id).assets(0)).isEqualTo(files(1, 100_000)).matches(Assets::isWhole);
  }

  @Test
  void aRunWhoseFilesNoVersionHasAnyMoreIsRejected() {
    story.registerJobs(job("j", files(1, 10)));
    Submission submission = run("j");
    story.accept(new RegistryCommand.ChangeJobs(List.of(new JobChange("j", 1, null)), "ann"));
    assertThat(story.reject(new RunCommand.SubmitRun(submission)))
        .isEqualTo(Decision.Reason.JOB_CHANGED);
  }

  @Test
  void snapshotStoresSharedAssetsOnce() {
    story.registerJobs(job("j", files(1, 100_000)));
    story.registerJobs(
        new JobDefinition(job("j", files(1, 100_000)).spec(), 0, "another text", ""));
    for (int i = 0; i < 10; i++) {
      story.submit("j");
    }
    byte[] bytes = StateBytes.of(story.state);
    assertThat(bytes).hasSizeLessThan(105_000);
    State restored = StateBytes.read(bytes);
    assertThat(StateBytes.of(restored)).isEqualTo(bytes);
    Run run = restored.run(new RunId(10)).orElseThrow();
    assertThat(run).isEqualTo(story.run(new RunId(10)));
    assertThat(run.assets(0).files().get("lib/a.bin"))
        .isEqualTo(files(1, 100_000).files().get("lib/a.bin"));
  }

  @Test
  void nestedJobTasksUseTheirOwnAssets() {
    story.registerJobs(job("load", files(1, 10)));
    TaskSpec runs = TaskSpec.of("l", new Action.NestedJob("load", Map.of()));
    JobSpec outer = JobSpec.of("j", runs, Story.task("b")).withAssets(files(2, 10));
    Run run = story.run(story.submit(Submission.of(outer)));
    int within = run.spec().indexOf("l.a");
    assertThat(run.assets(within)).isEqualTo(files(1, 10));
    assertThat(run.assets(1)).isEqualTo(files(2, 10));
    assertThat(RunCodec.decode(RunCodec.encode(run))).isEqualTo(run);
    Run reference = run.withAssets(Assets::reference);
    assertThat(Assets.areWhole(reference.spec())).isFalse();
    assertThat(Assets.areWhole(story.state.jobs().withAssets(reference.spec()))).isFalse();
    assertThat(run.only(within).assets(0)).isEqualTo(files(1, 10));
  }
}
