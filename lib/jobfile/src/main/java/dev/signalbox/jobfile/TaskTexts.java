package dev.signalbox.jobfile;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ActionCodec;
import dev.signalbox.core.job.TaskSpec;
import java.util.stream.Stream;

/** Collects the strings of a task that could mention a file, such as its command. */
public final class TaskTexts {
  private TaskTexts() {}

  public static Stream<String> of(TaskSpec task) {
    Stream<String> program =
        switch (task.action()) {
          case Action.Probe probe -> Stream.of(probe.file());
          case Action.Program other ->
              Stream.concat(
                  ActionCodec.command(other).map(argv -> String.join(" ", argv)).stream(),
                  other.code().stream());
          default -> Stream.empty();
        };
    return Stream.concat(program, task.env().values().stream());
  }
}
