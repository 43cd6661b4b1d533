package dev.signalbox.server.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FillCommandsTest {
  private static final List<WorkerId> WORKERS =
      IntStream.range(100, 200).mapToObj(number -> new WorkerId("w" + number)).toList();

  private static FillCommands at(FeatureLevel level) {
    State state = new State(level);
    WORKERS.forEach(worker -> state.apply(1, 0, new QueueCommand.RegisterWorker(worker, 1)));
    return new FillCommands(state, WORKERS.getFirst());
  }

  @Test
  void aLargeClusterNamesOnlyTheWorkersThatGetNoTasks() {
    FillCommands commands = at(FeatureLevel.CURRENT);

    commands.choose(WORKERS.subList(2, 100));

    assertThat(commands.current())
        .isEqualTo(new AttemptCommand.FillSlotsExcept(WORKERS.subList(0, 2)));
  }

  @Test
  void newLeaderListsOnlyWorkersThatHaveContactedIt() {
    FillCommands commands = at(FeatureLevel.CURRENT);

    commands.choose(WORKERS.subList(0, 20));

    assertThat(commands.current()).isEqualTo(new AttemptCommand.FillSlots(WORKERS.subList(0, 20)));
  }

  @Test
  void aWorkerIsExcludedBeforeItsRegistrationIsProposed() {
    FillCommands commands = at(FeatureLevel.CURRENT);
    WorkerId added = new WorkerId("new");
    commands.choose(WORKERS);

    commands.registering(added);

    assertThat(commands.current()).isEqualTo(new AttemptCommand.FillSlotsExcept(List.of(added)));
    commands.choose(WORKERS);
    assertThat(commands.current()).isEqualTo(new AttemptCommand.FillSlotsExcept(List.of(added)));
  }

  @Test
  void allWorkersAreListedUntilAnUpgradeIsFinalized() {
    FillCommands commands = at(FeatureLevel.L2);

    commands.choose(WORKERS);

    assertThat(commands.current()).isEqualTo(new AttemptCommand.FillSlots(WORKERS));
  }
}
