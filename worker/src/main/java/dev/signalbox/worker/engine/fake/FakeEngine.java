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
  private final FakeProcesses place;

  public FakeEngine(FakeProcesses place, AttemptListener listener) {
    this.place = place;
    place.listen(listener);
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
      place.start(order.key(), order.output(), FakeScript.parse(fake.script()).steps());
    } catch (FakeScriptException e) {
      place.reject(order.key(), order.output(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Set<AttemptKey> recover(Set<AttemptKey> expected) {
    place.retain(expected);
    Set<AttemptKey> unheard = new LinkedHashSet<>();
    for (AttemptKey key : expected) {
      if (!place.recover(key)) {
        unheard.add(key);
      }
    }
    return unheard;
  }

  @Override
  public void stop(AttemptKey key, StopReason reason, long graceMs) {
    place.stop(key, reason.state(), graceMs);
  }

  @Override
  public void forget(AttemptKey key) {
    place.forget(key);
  }

  /** Detaches the listener. The fake processes keep running. */
  @Override
  public void close() {
    place.listen(null);
  }
}
