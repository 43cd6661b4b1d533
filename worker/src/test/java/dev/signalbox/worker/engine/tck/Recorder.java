package dev.signalbox.worker.engine.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Usage;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Records an engine's callbacks and checks their order. */
public final class Recorder implements AttemptListener {
  /** The system property that asks for the long forms of tests. */
  public static final String LONG = "signalbox.test.long";

  private static final long WAIT_MS = Boolean.getBoolean(Recorder.LONG) ? 300_000 : 60_000;

  public static final class Recorded {
    public String waits = "";
    public int starts;
    public long bytes;

    /** The outcome without its resource usage, which varies between runs. */
    public @Nullable Outcome outcome;

    public Usage usage = Usage.NONE;
    public final List<String> mistakes = new ArrayList<>();
  }

  private final Map<AttemptKey, Recorded> all = new HashMap<>();
  private final Runnable drive;

  /** Creates a recorder that calls {@code drive} while waiting, to advance a fake engine. */
  public Recorder(Runnable drive) {
    this.drive = drive;
  }

  @Override
  public synchronized void waiting(AttemptKey key, String why) {
    recorded(key).waits = why;
  }

  @Override
  public synchronized void started(AttemptKey key, long startedMs) {
    Recorded recorded = recorded(key);
    recorded.starts++;
    if (recorded.outcome != null) {
      recorded.mistakes.add("started after its end");
    }
  }

  @Override
  public synchronized void output(AttemptKey key, long bytes) {
    Recorded recorded = recorded(key);
    if (bytes < recorded.bytes || recorded.outcome != null) {
      recorded.mistakes.add("output went from " + recorded.bytes + " to " + bytes);
    }
    recorded.bytes = bytes;
  }

  @Override
  public synchronized void ended(AttemptKey key, Outcome outcome, long outputBytes, long endedMs) {
    Recorded recorded = recorded(key);
    if (recorded.outcome != null || outputBytes < recorded.bytes) {
      recorded.mistakes.add("ended twice or with less output than before");
    }
    recorded.bytes = outputBytes;
    recorded.outcome = outcome.withUsage(Usage.NONE);
    recorded.usage = outcome.usage();
  }

  public synchronized Recorded recorded(AttemptKey key) {
    return all.computeIfAbsent(key, ignored -> new Recorded());
  }

  public void awaitStart(AttemptKey key) {
    await(() -> recorded(key).starts > 0 || recorded(key).outcome != null);
    assertThat(recorded(key).outcome).isNull();
  }

  public void awaitBytes(AttemptKey key, long bytes) {
    await(() -> recorded(key).bytes >= bytes);
  }

  public Outcome awaitEnd(AttemptKey key) {
    await(() -> recorded(key).outcome != null);
    assertThat(recorded(key).mistakes).isEmpty();
    Outcome outcome = recorded(key).outcome;
    if (outcome == null) {
      throw new AssertionError("no outcome");
    }
    return outcome;
  }

  /** Polls until the condition holds, because real processes and disks have no fake clock. */
  public void await(BooleanSupplier condition) {
    long until = System.nanoTime() + WAIT_MS * 1_000_000;
    while (!holds(condition)) {
      drive.run();
      if (System.nanoTime() - until > 0) {
        throw new AssertionError("did not happen within " + WAIT_MS + " ms: " + all.keySet());
      }
      LockSupport.parkNanos(500_000);
    }
  }

  private synchronized boolean holds(BooleanSupplier condition) {
    return condition.getAsBoolean();
  }

  /** Returns the complete records of an output file. */
  public static List<Frame> frames(Path file) throws IOException {
    List<Frame> frames = new ArrayList<>();
    if (Files.exists(file)) {
      ByteReader in = new ByteReader(Files.readAllBytes(file));
      while (in.remaining() >= 4) {
        frames.add(FrameCodec.read(in.slice(in.i32())));
      }
    }
    return frames;
  }

  /** All bytes of one stream. */
  public static byte[] stream(Path file, StreamKind stream) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Frame frame : frames(file)) {
      if (frame instanceof Frame.Log log && log.stream() == stream) {
        bytes.writeBytes(log.bytes());
      }
    }
    return bytes.toByteArray();
  }

  public static String text(Path file, StreamKind stream) throws IOException {
    return new String(stream(file, stream), StandardCharsets.UTF_8);
  }
}
