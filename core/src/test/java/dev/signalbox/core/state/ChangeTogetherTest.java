package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.setting.ChangeSettings;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeTogetherTest {
  private static final ChangeSettings NO_SETTINGS = new ChangeSettings(List.of(), List.of());

  /** Queue and pool a/x0 are in use, so a command that deletes one is rejected. */
  private static Story prepared() {
    Story story = Story.withSlots(1);
    story.accept(new QueueCommand.SetQueue("a/x0", 1));
    story.accept(new QueueCommand.SetPool("a/x1", 1));
    story.accept(new QueueCommand.WeighNamespace("n0", 3));
    story.accept(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "a/x2", "old", "ann"));
    story.submit(
        Submission.of(new JobSpec("a/job", Map.of(), "a/x0", 0, List.of(Story.task("t")))));
    return story;
  }

  private static Command any(Random random) {
    String name = "a/x" + random.nextInt(3);
    return switch (random.nextInt(4)) {
      case 0 -> new QueueCommand.SetQueue(name, random.nextInt(3));
      case 1 -> new QueueCommand.SetPool(name, random.nextInt(3) - 1);
      case 2 -> new QueueCommand.WeighNamespace("n" + random.nextInt(2), 1 + random.nextInt(3));
      default ->
          new ValueCommand.ShareValue(
              SharedValue.Kind.VARIABLE, name, random.nextBoolean() ? "new" : null, "bob");
    };
  }

  @Test
  void theResultIsThatOfAllCommandsOrOfNone() {
    Random random = new Random(Long.getLong("signalbox.seed", 0));
    Set<Boolean> seen = new TreeSet<>();
    for (int round = 0; round < 300; round++) {
      List<Command> commands =
          Stream.generate(() -> any(random)).limit(1 + random.nextInt(6)).toList();
      Story oneByOne = prepared();
      boolean accepted =
          commands.stream().allMatch(each -> oneByOne.apply(each) instanceof Decision.Accepted);
      Story expected = accepted ? oneByOne : prepared();
      Story story = prepared();
      Command together =
          Entry.decodeCommand(Entry.encode(new ChangeTogether(commands, NO_SETTINGS)));

      assertThat(story.apply(together) instanceof Decision.Accepted).isEqualTo(accepted);
      assertThat(contents(story)).as("%s", commands).isEqualTo(contents(expected));
      seen.add(accepted);
    }
    assertThat(seen).hasSize(2);
  }

  @Test
  void aChangedSettingUndoesTheRest() {
    Story story = prepared();
    var stale = new ChangeSettings(List.of(NamespacePolicy.unrestricted("a")), List.of());
    var together = new ChangeTogether(List.of(new QueueCommand.SetPool("a/x1", -1)), stale);
    assertThat(story.reject(together)).isEqualTo(Decision.Reason.AUTH_CHANGED);
    assertThat(contents(story)).isEqualTo(contents(prepared()));
    assertThat(Entry.rejectionAt(FeatureLevel.L5, together)).isPresent();
  }

  /** The snapshot at a fixed log index, and the memory accounts. */
  private static String contents(Story story) {
    story.index = 100;
    story.pass(0);
    return HexFormat.of().formatHex(StateBytes.of(story.state))
        + StateBudgetTest.accounts(story.state);
  }
}
