package dev.signalbox.server.security.identity;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ServiceException;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the requests to an unavailable secret store, for which any number of attempts can wait.
 * While a read fails, one caller a second repeats it, and the others get its error. Thread-safe.
 */
final class StoreOutages {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOutages.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private record Outage(String reason, long untilNs) {}

  private final Cache<String, Outage> outages =
      CacheBuilder.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(1)).build();

  /** {@code key} is equal for reads that fail or succeed together. */
  <T> T guard(String key, Supplier<T> read) {
    Outage known = outages.getIfPresent(key);
    if (known != null
        && (System.nanoTime() - known.untilNs() < 0
            || !outages
                .asMap()
                .replace(key, known, lasting(known.reason(), StoreClient.TIMEOUT)))) {
      throw new ServiceException(ErrorCode.SECRET_STORE_UNAVAILABLE, known.reason());
    }
    try {
      T result = read.get();
      outages.invalidate(key);
      return result;
    } catch (ServiceException e) {
      if (e.code() != ErrorCode.SECRET_STORE_UNAVAILABLE) {
        outages.invalidate(key);
        throw e;
      }
      String reason = e.code().textOf(String.valueOf(e.getMessage()));
      if (outages.asMap().put(key, lasting(reason, PAUSE)) == null) {
        LOG.warn("event=secret-store-unavailable reason=\"{}\"", reason);
      }
      throw e;
    }
  }

  private static Outage lasting(String reason, Duration time) {
    return new Outage(reason, System.nanoTime() + time.toNanos());
  }
}
