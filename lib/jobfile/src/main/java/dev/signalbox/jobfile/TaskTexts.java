package dev.signalbox.jobfile;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import java.util.stream.Stream;

/** The texts of a task in which it may name a file. */
public final class TaskTexts {
  private TaskTexts() {}

  public static Stream<String> of(TaskSpec task) {
    Stream<String> program =
        switch (task.action()) {
          case Action.Command command -> Stream.of(String.join(" ", command.argv()));
          case Action.Script script -> Stream.of(script.text());
          case Action.Sql sql -> Stream.of(sql.text(), sql.setup());
          case Action.WaitFor wait -> Stream.of(wait.file());
          case Action.Fake _, Action.SubJob _ -> Stream.empty();
        };
    return Stream.concat(program, task.env().values().stream());
  }
}
