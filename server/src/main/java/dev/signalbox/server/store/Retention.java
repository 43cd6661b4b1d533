package dev.signalbox.server.store;

import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.runtime.Ticker;
import dev.signalbox.server.raft.replica.RetentionClock;
import dev.signalbox.server.raft.replica.RetentionClock.Seen;
import dev.signalbox.worker.posix.BootClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalLong;

/**
 * Deletes expired data on its own thread, because deleting many files would delay other timers. A
 * small file records across restarts whether the wall clock is distrusted.
 */
public final class Retention implements AutoCloseable {
  private static final long ROUND_MS_MAX = 20_000;

  /** Deletes a batch of data that ended before a time, and returns whether more remains. */
  public interface Expiry {
    boolean expire(long endedBeforeMs) throws IOException, InterruptedException;
  }

  private final Ticker ticker = new Ticker("signalbox-retention");
  private final Path file;
  private final long retentionMs;
  private final Expiry expiry;

  private final RetentionClock clock;

  public Retention(Path file, Duration retention, Expiry expiry) throws IOException {

    this.file = file;
    this.retentionMs = retention.toMillis();
    this.expiry = expiry;
    this.clock =
        new RetentionClock(InstantSource.system(), BootClock::nanos, retention, read(file));
  }

  public void begin() {
    // Start at once, so that even a short-lived server detects a wrong clock.
    ticker.nowAndEvery(Math.min(ROUND_MS_MAX, retentionMs / 2), this::round);
  }

  private void round() throws IOException, InterruptedException {
    OptionalLong now = clock.millis();
    boolean more = now.isPresent();
    while (more) {
      more = expiry.expire(now.getAsLong() - retentionMs);
    }

    Seen seen = clock.seen();
    String text = seen.doubtedUntilMs() + " " + seen.lastMs() + "\n";
    Disk.replace(file, text.getBytes(StandardCharsets.UTF_8), false);
  }

  private static Seen read(Path file) throws IOException {
    long nowMs = System.currentTimeMillis();
    try {
      String text = Files.readString(file);
      if (text.matches("-?[0-9]{1,18} -?[0-9]{1,18}\n")) {
        String[] words = text.strip().split(" ", 2);
        return new Seen(Long.parseLong(words[0]), Long.parseLong(words[1]));
      }
      // The saved clock state is malformed, e.g. truncated by a power loss, so treat it as lost.
      return Seen.lost(nowMs);
    } catch (NoSuchFileException e) {
      return Seen.first(nowMs);
    }
  }

  @Override
  public void close() {
    ticker.close();
  }
}
