package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.server.store.history.HistoryArchive;
import dev.signalbox.server.store.history.HistoryConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayCheckTest {
  /**
   * A command that changes no run. In a replayed log it takes the place of an original command, as
   * if the replay had rejected that one.
   */
  private static final Command DROPPED = new ClusterCommand.PassTime();

  private static Command submit(String name) {
    return new RunCommand.SubmitRun(
        Submission.of(JobSpec.of(name, TaskSpec.of("t", new Action.Fake("succeed")))));
  }

  private static Command cancel(long run) {
    return new RunCommand.CancelRun(new RunId(run), StopCause.CANCEL, "");
  }

  private static void apply(List<Command> log, BiConsumer<State, List<Run>> after) {
    State state = new State();
    for (Command command : log) {
      Decision decision = state.apply(state.index() + 1, state.timeMs() + 1, command);
      after.accept(
          state, decision instanceof Decision.Accepted accepted ? accepted.ended() : List.of());
    }
  }

  private static List<String> differences(Path temp, List<Command> original, List<Command> replay)
      throws IOException {
    List<String> differences = new ArrayList<>();
    try (HistoryArchive history =
        new HistoryArchive(temp.resolve("history"), HistoryConfig.DEFAULT)) {
      apply(original, (state, ended) -> history.append(state.index(), ended));
      history.flush();
      apply(replay, new ReplayCheck(history, differences::add)::applied);
    }
    return differences;
  }

  @Test
  void theSameDecisionsPass(@TempDir Path temp) throws IOException {
    List<Command> log = List.of(submit("a"), submit("b"), submit("c"), cancel(2));
    assertThat(differences(temp, log, log)).isEmpty();
  }

  @Test
  void shiftedIdsAreFound(@TempDir Path temp) throws IOException {
    assertThat(
            differences(
                temp,
                List.of(submit("a"), submit("b"), cancel(1)),
                List.of(DROPPED, submit("b"), cancel(1))))
        .singleElement()
        .asString()
        .contains("r1", "job a", "job b");
  }

  @Test
  void aDroppedLastRunIsFound(@TempDir Path temp) throws IOException {
    assertThat(differences(temp, List.of(submit("a"), cancel(1)), List.of(DROPPED, cancel(1))))
        .singleElement()
        .asString()
        .contains("missing in the replay");
  }

  @Test
  void aFinishedRunThatIsLiveAgainIsFoundBehindManyOthers(@TempDir Path temp) throws IOException {
    List<Command> log = new ArrayList<>();
    for (int run = 1; run <= 1_200; run++) {
      log.addAll(List.of(submit("a"), cancel(run)));
    }
    List<Command> replay = new ArrayList<>(log);
    replay.set(1, DROPPED);
    assertThat(differences(temp, log, replay))
        .singleElement()
        .asString()
        .contains("r1 is CANCELLED", "but QUEUED");
  }
}
