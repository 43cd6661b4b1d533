package dev.signalbox.worker.engine.process;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Runs commands and scripts on this machine. A script becomes a file: its text is never part of a
 * command line.
 */
public final class ProcessEngine extends SupervisedEngine {
  public ProcessEngine(Config config, Supervisors supervisors, AttemptListener listener) {
    super("process", config, supervisors, listener);
  }

  @Override
  protected Launch launch(AttemptOrder order, AttemptPlace made, String workdir)
      throws IOException {
    ResourceLimits limits = order.task().limits();
    return switch (order.task().action()) {
      case Action.Command command -> Launch.once(command.argv(), limits);
      case Action.Script script -> {
        byte[] text = script.text().getBytes(StandardCharsets.UTF_8);
        String file = made.write(order.key(), text).toString();
        yield Launch.once(
            script.text().startsWith("#!") ? List.of(file) : List.of("/bin/sh", file), limits);
      }
      case Action.Sql _, Action.Fake _, Action.SubJob _, Action.WaitFor _ ->
          throw new IllegalArgumentException("no process: " + order.task().action().kind());
    };
  }
}
