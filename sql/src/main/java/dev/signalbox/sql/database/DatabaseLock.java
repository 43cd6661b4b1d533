package dev.signalbox.sql.database;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.FileLockInterruptionException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * An exclusive or shared lock on a database file. The OS releases it when its holder dies.
 *
 * <p>The lock is on the second byte of a file. A waiter holds the first byte, so that later readers
 * cannot starve a writer.
 */
final class DatabaseLock implements AutoCloseable {
  private static final int SILENT_MS = 1_000;

  private final FileChannel channel;

  private DatabaseLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Waits for the lock, and prints a notice if that takes more than a second. */
  static DatabaseLock acquire(Path file, boolean shared, StderrLog terminal)
      throws IOException, InterruptedException {
    Path parent = file.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      if (!tryLock(channel, shared)) {
        lock(channel, shared, file, terminal);
      }
      return new DatabaseLock(channel);
    } catch (FileLockInterruptionException e) {
      channel.close();
      throw new InterruptedException();
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
    try (FileLock next = channel.tryLock(0, 1, false)) {
      return next != null && channel.tryLock(1, 1, shared) != null;
    }
  }

  private static void lock(FileChannel channel, boolean shared, Path file, StderrLog terminal)
      throws IOException {
    CountDownLatch ours = new CountDownLatch(1);
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                if (!ours.await(SILENT_MS, TimeUnit.MILLISECONDS)) {
                  terminal.line(
                      "waiting for another program that uses this database (" + file + ")");
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    try (FileLock next = channel.lock(0, 1, false)) {
      FileLock turn = channel.lock(1, 1, shared);
      assert next.isValid() && turn.isValid();
    } finally {
      ours.countDown();
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
