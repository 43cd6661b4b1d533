package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.Reencryption;
import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.token.SecretSeal;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReencryptionTest {
  private static final String NAME = "team/db";
  private static final SecretSeal OLD = seal(0);
  private static final SecretSeal NEW = seal(1);

  private final Story story = Story.withSlots(8);

  private static SecretSeal seal(int newest) {
    return new SecretSeal(
        new SecretSeal.Keys() {
          @Override
          public int newest() {
            return newest;
          }

          @Override
          public Optional<byte[]> of(int generation) {
            return Optional.of(new byte[] {(byte) generation, 1}).filter(_ -> generation <= newest);
          }
        });
  }

  private void set(SecretSeal seal, String value) {
    story.accept(
        new ValueCommand.ShareValue(Kind.SECRET, NAME, seal.seal(NAME, value), "etl-user"));
  }

  private SharedValue stored(Kind kind) {
    return story.state.values().get(kind, NAME).orElseThrow();
  }

  private Command reencryption(Kind kind) {
    SharedValue value = stored(kind);
    String text = Reencryption.text(value, old -> NEW.seal(NAME, NEW.open(old).orElseThrow()));
    return new ValueCommand.ReencryptValue(kind, NAME, Reencryption.version(value), text);
  }

  private void later() {
    var _ =
        story.state.apply(
            story.state.index(), story.state.timeMs() + 1, new ClusterCommand.PassTime());
  }

  private RunId start() {
    TaskSpec task = Story.task("t").withEnv(Map.of("P", "${secrets.db}"));
    RunId run = story.submit(Submission.of(JobSpec.of("team/j", task)));
    story.assign(run, 0);
    return run;
  }

  @Test
  void onlyTheCiphertextChanges() {
    set(OLD, "first");
    SharedValue before = stored(Kind.SECRET);
    later();
    story.accept(reencryption(Kind.SECRET));

    SharedValue after = stored(Kind.SECRET);
    assertThat(after).usingRecursiveComparison().ignoringFields("text").isEqualTo(before);
    assertThat(NEW.open(after.text())).contains("first");
    assertThat(OLD.open(after.text())).isEmpty();
    assertThat(OLD.open(after.text().replace(":1.", ":"))).isEmpty();
    assertThat(Reencryption.isDue(before, 1)).isTrue();
    assertThat(Reencryption.isDue(after, 1)).isFalse();
  }

  @Test
  void aConcurrentChangeOrDeletionWins() {
    set(OLD, "first");
    Command late = reencryption(Kind.SECRET);
    later();
    set(OLD, "second");
    story.accept(late);
    assertThat(NEW.open(stored(Kind.SECRET).text())).contains("second");

    late = reencryption(Kind.SECRET);
    story.accept(new ValueCommand.ShareValue(Kind.SECRET, NAME, null, ""));
    story.accept(late);
    assertThat(story.state.values().all()).isEmpty();
  }

  @Test
  void retiredValuesAreReencryptedAndNoneIsLost() {
    set(OLD, "first");
    RunId run = start();
    set(OLD, "second");
    Command late = reencryption(Kind.RETIRED_SECRET);
    set(NEW, "third");
    story.accept(late);
    story.accept(reencryption(Kind.RETIRED_SECRET));

    var masked = TaskSecrets.of(story.run(run), 0, story.state.values()).values().values();
    assertThat(masked)
        .map(text -> NEW.open(text).orElseThrow())
        .containsExactlyInAnyOrder("first", "second", "third");
    assertThat(masked).allMatch(text -> OLD.open(text).isEmpty());
  }
}
