package dev.signalbox.worker.engine.fake;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.fake.FakeScript.FakeScriptException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashSet;
import java.util.Set;

/** Runs {@link FakeScript}s on a {@link FakeProcesses}, whose owner advances the time. */
public final class FakeEngine implements Engine {
  private final FakeProcesses processes;

  public FakeEngine(FakeProcesses processes, AttemptListener listener) {
    this.processes = processes;
    processes.listen(listener);
  }

  /** Appends an output record to a real file, for use with the real output readers. */
  public static long appendToFile(Path output, Frame frame) {
    try {
      Files.write(
          output, FrameCodec.toBytes(frame), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      return Files.size(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start(AttemptOrder order) {
    if (!(order.task().action() instanceof Action.Fake fake)) {
      throw new IllegalArgumentException("no fake: " + order.task().action().kind());
    }
    try {
      processes.start(order.key(), order.output(), FakeScript.parse(fake.script()).steps());
    } catch (FakeScriptException e) {
      processes.reject(order.key(), order.output(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Set<AttemptKey> recover(Set<AttemptKey> expected) {
    processes.retain(expected);
    Set<AttemptKey> unknown = new LinkedHashSet<>();
    for (AttemptKey key : expected) {
      if (!processes.recover(key)) {
        unknown.add(key);
      }
    }
    return unknown;
  }

  @Override
  public void stop(AttemptKey key, StopReason reason, long graceMs) {
    processes.stop(key, reason.state(), graceMs);
  }

  @Override
  public void forget(AttemptKey key) {
    processes.forget(key);
  }

  /** Detaches the listener. The fake processes keep running. */
  @Override
  public void close() {
    processes.listen(null);
  }
}
