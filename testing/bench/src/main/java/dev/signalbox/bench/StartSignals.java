package dev.signalbox.bench;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A command that tells the benchmark when it has started, by writing one byte to a FIFO. It is the
 * same for every scheduler, and waiting for it needs no polling.
 */
final class StartSignals implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 300;

  private final Path directory = BenchServer.newDataDir();
  private final Path script = directory.resolve("start.sh");
  private final Semaphore started = new Semaphore(0);
  private final RandomAccessFile fifo;
  private final Thread reader;
  private volatile long lastNs;
  private volatile boolean closed;

  StartSignals() throws IOException, InterruptedException {
    Path path = directory.resolve("fifo");
    if (new ProcessBuilder("mkfifo", path.toString()).start().waitFor() != 0) {
      throw new IOException("mkfifo failed for " + path);
    }
    Files.writeString(script, "echo >>'" + path + "'\n");
    // Open for writing too, so that a read never sees the end of the file.
    fifo = new RandomAccessFile(path.toFile(), "rw");
    reader = Thread.ofPlatform().name("start-signals").daemon().start(this::read);
  }

  List<String> command() {
    return List.of("/bin/sh", script.toString());
  }

  private void read() {
    byte[] bytes = new byte[512];
    try {
      while (!closed) {
        int count = fifo.read(bytes);
        lastNs = System.nanoTime();
        started.release(count);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for this many more starts, and returns the {@link System#nanoTime} of the last one. */
  long await(int count) throws InterruptedException {
    if (!started.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(
          "only " + started.availablePermits() + " of " + count + " runs have started");
    }
    return lastNs;
  }

  @Override
  public void close() throws IOException {
    closed = true;
    fifo.write(0);
    Uninterruptibles.joinUninterruptibly(reader);
    fifo.close();
    BenchServer.delete(directory);
  }
}
