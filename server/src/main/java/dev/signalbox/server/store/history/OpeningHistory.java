package dev.signalbox.server.store.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Opens the history on its own thread, because that takes a while. */
public final class OpeningHistory implements AutoCloseable {
  private final CompletableFuture<HistoryArchive> history;

  public OpeningHistory(Path directory) {
    history =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return new HistoryArchive(directory, HistoryConfig.DEFAULT);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            task -> Thread.ofPlatform().name("signalbox-history").start(task));
  }

  public HistoryArchive await() {
    return history.join();
  }

  @Override
  public void close() {
    history
        .handle((archive, failure) -> Optional.ofNullable(archive))
        .thenAccept(archive -> archive.ifPresent(HistoryArchive::close))
        .join();
  }
}
