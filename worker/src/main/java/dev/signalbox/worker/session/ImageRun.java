package dev.signalbox.worker.session;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.sql.RunStage;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.session.WorkerPort.Held;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a container of TO RUN gets only when it starts; nothing for all other tasks.
 *
 * @param url of its data source, with the password; empty if it gets none
 * @param problem why it cannot start; empty if it can
 */
record ImageRun(String url, List<String> secrets, Optional<String> problem) {
  private static final ImageRun NONE = new ImageRun("", List.of(), Optional.empty());

  static ImageRun of(Held attempt, ImageSources sources) {
    Run run = attempt.run();
    TaskSpec task = run.taskSpec(attempt.task());
    String name = task.env().get(RunStage.SOURCE_TASK_VARIABLE);
    if (name == null) {
      return NONE;
    }
    // Anybody can write the variable, so it gives only what a SQL task of the same job may use.
    int index = run.spec().indexOf(task.parent().isEmpty() ? name : task.parent() + "." + name);
    if (index < 0
        || task.container().isNone()
        || !run.taskSpec(index).parent().equals(task.parent())
        || !(run.taskSpec(index).action() instanceof Action.Sql sql)) {
      return failing(
          ErrorCode.TO_RUN_INVALID.message(
              "this task must be a container, in a run with the SQL task "
                  + Quoting.quote(name)
                  + ". Retry that task, or add --downstream"));
    }
    try {
      ImageSources.Login login = sources.login(sql.datasource());
      // The secrets also matter if the policy has changed since the container started.
      return new ImageRun(
          login.url(), login.secrets(), PolicyCheck.problem(attempt.policy(), run.taskSpec(index)));
    } catch (IOException e) {
      return failing(String.valueOf(e.getMessage()));
    }
  }

  private static ImageRun failing(String problem) {
    return new ImageRun("", List.of(), Optional.of(problem));
  }

  /** Everything to mask in the attempt's output. */
  List<String> secretsWith(TaskSecrets own) {
    return Stream.concat(own.values().values().stream(), secrets.stream()).toList();
  }

  AttemptOrder applyTo(AttemptOrder order) {
    TaskSpec task = order.task();
    AttemptOrder runnable =
        !task.container().isNone() && task.action().equals(RunStage.IMAGE_COMMAND)
            ? order.withTask(task.withAction(new Action.Command(List.of())))
            : order;
    return url.isEmpty() ? runnable : runnable.withVariable("SQLFLOW_DATASOURCE", url);
  }

  @Override
  public String toString() {
    return "the start of a TO RUN container";
  }
}
