package dev.signalbox.worker.engine.staging;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.core.job.Blob;
import dev.signalbox.files.BlobPort;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Retries file transfers while a server is unavailable.
 *
 * @param wanted false once the result is no longer needed
 * @param waiting receives the reason once retries have reached their longest pause
 */
public record RetryingBlobs(BlobPort port, BooleanSupplier wanted, Consumer<String> waiting)
    implements BlobPort {
  private static final long PAUSE_MS_MAX = 2_000;

  private interface Call<T> {
    T run() throws IOException;
  }

  @Override
  public Progress write(Blob blob, Progress at, byte[] data) throws IOException {
    return repeat(() -> port.write(blob, at, data));
  }

  @Override
  public byte[] read(Blob blob, long offset, int bytesMax) throws IOException {
    return repeat(() -> port.read(blob, offset, bytesMax));
  }

  private <T> T repeat(Call<T> call) throws IOException {
    Backoff backoff = new Backoff(50, PAUSE_MS_MAX, Math::random);
    while (wanted.getAsBoolean()) {
      try {
        return call.run();
      } catch (Unavailable e) {
        if (backoff.isAtMax()) {
          waiting.accept(String.valueOf(e.getMessage()));
        }
      }
      try {
        Thread.sleep(backoff.nextMs());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    throw new InterruptedIOException();
  }
}
