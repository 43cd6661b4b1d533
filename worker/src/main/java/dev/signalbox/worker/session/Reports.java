package dev.signalbox.worker.session;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import java.util.concurrent.CompletionStage;

/** Where a worker's reports go: the leader's log. */
public interface Reports {
  /** Fails if it is not sure that the report was decided; it may be repeated then. */
  CompletionStage<Decision> report(Command command);

  /** The output of an attempt has grown to so many bytes. */
  void grown(AttemptKey key, long bytes);
}
