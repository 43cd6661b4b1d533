package dev.signalbox.core.state;

import static dev.signalbox.core.state.TransitionCases.OTHER;
import static dev.signalbox.core.state.TransitionCases.RUN;
import static dev.signalbox.core.state.TransitionCases.commands;
import static dev.signalbox.core.state.TransitionCases.register;
import static dev.signalbox.core.state.TransitionCases.situations;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * What every command does in every state, as a golden file: a change of the machine shows up as a
 * reviewed diff. {@code -Dsignalbox.golden=write} writes it anew.
 */
class TransitionTableTest {
  private static final String GOLDEN = "transitions.txt";
  private static final Path GOLDEN_FILE =
      Path.of("src/test/resources/dev/signalbox/core/state", GOLDEN);

  private static String table() {
    StringBuilder table = new StringBuilder();
    situations()
        .forEach(
            (situation, made) -> {
              String before = runs(made.get());
              table.append("== ").append(situation).append(": ").append(before).append('\n');
              commands().forEach((name, command) -> row(name, made.get(), command, table));
            });
    return table.toString();
  }

  private static void row(
      String name, Story story, Function<Story, Command> command, StringBuilder table) {
    String before = runs(story);
    Decision decision = story.apply(command.apply(story));
    table.append(name).append(" -> ").append(StateText.decision(decision)).append('\n');
    String after = runs(story);
    if (!after.equals(before)) {
      table.append("    ").append(after).append('\n');
    }
  }

  private static String runs(Story story) {
    StringBuilder text = new StringBuilder();
    for (RunId id : List.of(RUN, OTHER)) {
      if (story.state.run(id).isPresent()) {
        text.append(text.isEmpty() ? "" : "; ").append(StateText.run(story.run(id)));
      } else if (story.ended.containsKey(id)) {
        text.append(text.isEmpty() ? "" : "; ").append("ended ");
        text.append(StateText.run(story.run(id)));
      }
    }
    return text.isEmpty() ? "-" : text.toString();
  }

  @Test
  void everyCommandInEveryStateDoesWhatTheTableSays() throws IOException {
    String table = table();
    if ("write".equals(System.getProperty("signalbox.golden"))) {
      Files.writeString(GOLDEN_FILE, table);
    }
    List<String> lines = table.lines().toList();
    List<String> golden = Files.readString(GOLDEN_FILE).lines().toList();
    for (int i = 0; i < Math.min(lines.size(), golden.size()); i++) {
      assertThat(lines.get(i)).as(GOLDEN + ", line " + (i + 1)).isEqualTo(golden.get(i));
    }
    assertThat(lines).hasSameSizeAs(golden);
  }

  @Test
  void everyAttemptStateAndEveryTaskStateIsInTheTable() {
    String table = table();
    for (AttemptState state : AttemptState.values()) {
      assertThat(table).contains(":" + state);
    }
    assertThat(table)
        .contains("=WAITING", "=READY", "=RUNNING", "=SUCCEEDED")
        .contains("=FAILED", "=SKIPPED", "=CANCELLED");
  }

  @Test
  void aRejectedCommandChangesNoByteOfTheState() {
    situations()
        .forEach(
            (situation, made) ->
                commands()
                    .forEach(
                        (name, command) -> {
                          Story story = made.get();
                          Command told = command.apply(story);
                          // Even a rejected command advances the state's log index. Advance it
                          // beforehand, so that the two snapshots can be equal.
                          story.state.apply(story.index + 1, story.nowMs, register(2));
                          byte[] before = StateBytes.of(story.state);
                          if (!(story.apply(told) instanceof Decision.Accepted)) {
                            assertThat(StateBytes.of(story.state))
                                .as(situation + ", " + name)
                                .isEqualTo(before);
                          }
                        }));
  }
}
