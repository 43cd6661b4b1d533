package dev.signalbox.kubernetes.pod;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.container.CannotRunException;
import dev.signalbox.worker.output.LogSink;
import java.io.IOException;
import java.util.Optional;

/**
 * An attempt's Kubernetes objects: one pod, or workflow steps whose pods run in sequence. Calls are
 * idempotent, and throw the client's exception if Kubernetes is unavailable.
 */
public interface Workload {
  /** Provides handles to workloads, which need not exist yet. */
  interface Kind extends AutoCloseable {
    /** Returns the workload with this name, which may come from an earlier attempt of the task. */
    Workload of(AttemptKey key, String name);

    @Override
    default void close() {}
  }

  sealed interface Step {
    record InPod(String pod, boolean last) implements Step {}

    /** The step has no pod yet. The reason may be empty. */
    record Waits(String why) implements Step {}

    /** The step has no pod, and it is unknown whether it will get one. */
    record Unknown(String why) implements Step {}

    /** The step has no pod and will not get one. */
    record Never(Outcome outcome) implements Step {}
  }

  /** The workload cannot be created yet. The message is for users. */
  final class NotYetException extends IOException {
    private static final long serialVersionUID = 1;

    public NotYetException(String why) {
      super(why);
    }
  }

  /** Creates the workload, unless it exists or has existed. */
  void create(PodSpecs specs, Optional<Adoption> adoption) throws IOException, CannotRunException;

  /** Returns a step's status. For a waiting step, it comes from the watch cache. */
  Step step(int index);

  /** Stops running pods and prevents further steps. Finished pods keep their logs. */
  void stop(long graceSeconds);

  /** Handles an unsuccessful step, and returns the attempt's outcome. */
  default Outcome failed(int index, Outcome outcome) {
    return outcome;
  }

  /** Cleans up after the attempt's end has been recorded. */
  void remove();

  /** Returns a URL at which users can view the workload. */
  default Optional<String> link() {
    return Optional.empty();
  }

  /** Filters out the log lines that the task's program did not write. */
  default LogSink filter(LogSink to) {
    return to;
  }
}
