package dev.signalbox.worker.session;

import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.AttemptKey;
import java.util.concurrent.CompletionStage;

/** Where a worker's reports go: the leader's log. */
public interface Reports {
  /** Submits a report. Fails unless the report is known to be applied; it may then be retried. */
  CompletionStage<Decision> report(Command command);

  /** Reports the new length of an attempt's output. */
  void grown(AttemptKey key, long bytes);
}
