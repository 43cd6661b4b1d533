package dev.signalbox.worker.engine.probe;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.probe.ProbeCheck.Seen;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An attempt that polls a condition. Checks run outside the lock, so they do not block a stop. */
final class Probe {
  private static final Logger LOG = LoggerFactory.getLogger(Probe.class);

  private final AttemptKey key;
  private final ProbeCheck check;
  private final ProbeLog log;
  private final AttemptListener listener;
  private boolean ended;

  Probe(AttemptKey key, ProbeCheck check, ProbeLog log, AttemptListener listener) {
    this.key = key;
    this.check = check;
    this.log = log;
    this.listener = listener;
  }

  synchronized void begin() {
    if (!ended) {
      listener.started(key, System.currentTimeMillis());
    }
  }

  /** Runs one check, and returns whether to keep polling. */
  boolean look() throws InterruptedException {
    if (hasEnded()) {
      return false;
    }
    Seen seen = check.look();
    synchronized (this) {
      if (!ended) {
        appendToLog(seen);
        seen.end().ifPresent(this::end);
      }
      return !ended;
    }
  }

  private synchronized boolean hasEnded() {
    return ended;
  }

  private void appendToLog(Seen seen) {
    try {
      if (log.add(seen.text(), seen.end().isPresent())) {
        listener.output(key, log.length());
      }
    } catch (IOException e) {
      // A failure to write the log must not fail the wait.
      LOG.warn("attempt={} action=log cause=\"{}\"", key, e.toString());
    }
  }

  /** Stops polling without reporting an outcome. */
  synchronized void leave() {
    ended = true;
  }

  /** Reports the outcome. Later calls are ignored. */
  synchronized void end(Outcome outcome) {
    if (!ended) {
      ended = true;
      listener.ended(key, outcome, log.length(), System.currentTimeMillis());
    }
  }
}
