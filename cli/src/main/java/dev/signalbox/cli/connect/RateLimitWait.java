package dev.signalbox.cli.connect;

import dev.signalbox.cli.terminal.Pause;
import dev.signalbox.core.error.ErrorCode;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Waits out a rate limit. The server has not carried the call out, so it is safe to repeat. */
final class RateLimitWait {
  private static final Metadata.Key<String> PUSHBACK =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);
  private static final long WAIT_MS_MIN = 10;

  /** Caps each wait, because an admin may lift the limit in the meantime. */
  private static final long WAIT_MS_MAX = 5_000;

  private final Consumer<String> notices;
  private final AtomicBoolean notified = new AtomicBoolean();

  RateLimitWait(Consumer<String> notices) {
    this.notices = notices;
  }

  /** Waits and returns true if the failure is a rate limit. Otherwise returns false at once. */
  boolean waited(StatusRuntimeException failure) {
    String description = String.valueOf(failure.getStatus().getDescription());
    if (!ErrorCode.RATE_LIMITED.isCodeOf(description)) {
      return false;
    }
    if (notified.compareAndSet(false, true)) {
      notices.accept(description.replaceFirst("; retry in ", "; waiting up to "));
    }
    Metadata trailers = failure.getTrailers();
    String given = trailers == null ? null : trailers.get(PUSHBACK);
    long ms = given != null && given.matches("[0-9]{1,18}") ? Long.parseLong(given) : 1_000;
    Pause.millis(Math.clamp(ms, WAIT_MS_MIN, WAIT_MS_MAX));
    return true;
  }
}
