package dev.signalbox.worker.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.worker.engine.tck.Recorder;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.Poller;
import dev.signalbox.worker.posix.Timers;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PipeReaderTest {
  private final Arena arena = Arena.ofAuto();
  private final Libc libc = new Libc(arena);
  private final Poller poller = new Poller(arena);
  private final Timers timers = new Timers();
  private final int[] pipe = new int[2];

  @Test
  void theHoldTimeOfOneLineDoesNotCutTheNext(@TempDir Path temp) throws Exception {
    Path path = temp.resolve("out");
    MemorySegment buffer = arena.allocate(Sink.BUFFER_BYTES);
    OutputFile file = new OutputFile(libc, buffer, path.toString(), 1_000_000);
    assertThat(libc.pipe(pipe)).isZero();
    var shared = new PipeReader.Shared(libc, poller, timers, buffer, -1);
    var sink = new Sink.Lines(file, FrameCodec.KIND_STDOUT);
    PipeReader reader = new PipeReader(shared, pipe[0], file, sink, () -> {});

    write("fir");
    write("st\nsec");
    runNextTimer();
    write("ond\nprompt> ");
    assertThat(texts(path)).containsExactly("first\n", "second\n");

    while (timers.sleepMs() >= 0) {
      runNextTimer();
    }
    assertThat(texts(path)).containsExactly("first\n", "second\n", "prompt> ");
    reader.close();
    libc.close(pipe[1]);
  }

  private void write(String text) {
    libc.write(pipe[1], arena.allocateFrom(text), text.length());
    poller.poll(-1);
  }

  private void runNextTimer() {
    while (timers.sleepMs() > 0) {
      poller.poll(timers.sleepMs());
    }
    timers.run();
  }

  private static List<String> texts(Path path) throws Exception {
    return Recorder.frames(path).stream()
        .map(frame -> new String(((Frame.Log) frame).bytes(), UTF_8))
        .toList();
  }
}
