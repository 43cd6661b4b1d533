package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.GitSource;
import dev.signalbox.core.registry.GitSync;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GitSourceTest {
  private Story story = Story.withSlots(5);

  private GitSource fetching(String commit) {
    if (story.state.jobs().get("sync").isEmpty()) {
      story.registerJobs(Story.definition("sync", Story.task("sync")));
    }
    RunId run = story.submit("sync");
    story.assign(run, 0);
    return new GitSource("sync", commit, run.value(), story.key(run, 0).fence());
  }

  private Decision deploy(GitSource source) {
    return story.apply(
        new RegistryCommand.ChangeJobs(
            List.of(new JobChange("job", 0, Story.definition("job", Story.task("a")), source)),
            ""));
  }

  @Test
  void versionsAndRunsKeepTheirCommitInASnapshot() throws IOException {
    GitSource source = fetching("abc").describedAs("an author", "a subject");
    deploy(source);
    RunId run = story.submit("job");
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(restored.jobs().get("job").orElseThrow().latest().source()).isEqualTo(source);
    assertThat(RunMetadata.of(restored.run(run).orElseThrow()).commit()).isEqualTo("abc");
  }

  @ParameterizedTest
  @CsvSource({"L4,''", "L5,sync"})
  void aRollbackLeavesAJobWithItsSync(FeatureLevel level, String owner) {
    story = Story.withSlots(5, level);
    deploy(fetching("abc"));
    story.registerJobs(Story.definition("job", Story.task("a"), Story.task("b")));
    story.registerJobs(Story.definition("job", Story.task("a")));
    assertThat(story.state.jobs().get("job").orElseThrow().versions())
        .map(version -> version.source().sync())
        .containsExactly("sync", "", owner);
  }

  @Test
  void onlyTheLiveAttemptOfTheCurrentSyncAppliesItsCommit() {
    GitSource lost = fetching("a");
    story.ended(new RunId(lost.run()), 0, AttemptState.LOST);
    GitSource cancelled = fetching("b");
    story.cancel(new RunId(cancelled.run()));
    GitSource live = fetching("c");
    for (GitSource stale :
        List.of(lost, cancelled, new GitSource("sync", "a", live.run(), lost.fence()))) {
      assertThat(deploy(stale)).isInstanceOf(Decision.Rejected.class);
    }
    story.registerJobs(Story.definition("sync", Story.task("other")));
    assertThat(deploy(live)).isInstanceOf(Decision.Rejected.class);
  }

  @ParameterizedTest
  @CsvSource({
    "https://example.org/a/b.git,main,jobs,true",
    "git@example.org:a/b.git,release/1.0,.,true",
    "ssh://git@[::1]:2222/b,HEAD,my jobs,true",
    "https://token@example.org/b,main,.,false",
    "https://example.org/b?token=x,main,.,false",
    "ssh://git:password@example.org/b,main,.,false",
    "ext::true,main,.,false",
    "--upload-pack=true,main,.,false",
    "ssh://-v/b,main,.,false",
    "/${params.repository},main,.,false",
    "/b,--all,.,false",
    "/b,a:b,.,false",
    "/b,main,jobs/../..,false",
    "/b,main,/jobs,false"
  })
  void aSyncHasNoCredentialsOptionsOrExpressions(
      String url, String ref, String path, boolean valid) {
    assertThat(new GitSync(url, ref, path).problem().isEmpty()).isEqualTo(valid);
  }

  @Test
  void aTokenNeverCrossesTheNetworkUnencrypted() {
    assertThat(new GitSync("https://example.org:8443/b", "main", ".").tokenOrigin())
        .contains("https://example.org:8443");
    assertThat(new GitSync("http://127.0.0.1.example.org/b", "main", ".").tokenOrigin()).isEmpty();
  }
}
