package dev.signalbox.worker.engine.process;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs commands and scripts on this machine. A script becomes a file: its text is never part of a
 * command line.
 */
public final class ProcessEngine extends SupervisedEngine {
  private final List<String> syncProgram;

  public ProcessEngine(Config config, Supervisors supervisors, AttemptListener listener) {
    this(config, supervisors, listener, List.of());
  }

  /**
   * Creates the engine of a server's own worker, whose server applies the results of git syncs.
   *
   * @param syncProgram the command line of {@code signalbox job}
   */
  public ProcessEngine(
      Config config, Supervisors supervisors, AttemptListener listener, List<String> syncProgram) {
    super("process", config, supervisors, listener);
    this.syncProgram = List.copyOf(syncProgram);
  }

  @Override
  protected Launch launch(AttemptOrder order, AttemptPlace made, String workdir)
      throws IOException {
    ResourceLimits limits = order.task().limits();
    return switch (order.task().action()) {
      case Action.Sync sync -> sync(order, sync);
      case Action.Command command -> Launch.once(command.argv(), limits);
      case Action.Script script -> {
        byte[] text = script.text().getBytes(StandardCharsets.UTF_8);
        String file = made.write(order.key(), text).toString();
        yield Launch.once(
            script.text().startsWith("#!") ? List.of(file) : List.of("/bin/sh", file), limits);
      }
      default -> throw new IllegalArgumentException("no process: " + order.task().action().kind());
    };
  }

  private Launch sync(AttemptOrder order, Action.Sync sync) throws IOException {
    if (syncProgram.isEmpty()) {
      throw new IOException(ErrorCode.SYNC_INVALID.message("a sync needs runs-on: server"));
    }
    List<String> argv = new ArrayList<>(syncProgram);
    argv.addAll(List.of("pack", "--allow-local=" + order.policy().isUnrestricted()));
    argv.addAll(sync.arguments());
    Map<String, String> env =
        Map.of("JAVA_HOME", System.getProperty("java.home"), "SIGNALBOX_REBUILD", "off");
    return new Launch(Message.Mode.BYTES, argv, env, new byte[0], order.task().limits(), false);
  }
}
