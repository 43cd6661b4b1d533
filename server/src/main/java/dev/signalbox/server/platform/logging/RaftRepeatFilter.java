package dev.signalbox.server.platform.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Logs each distinct Ratis message once a minute. Ratis reports an unreachable member several times
 * a second. Messages that differ only in numbers count as repeats; another member or cause does
 * not.
 */
final class RaftRepeatFilter extends Filter<ILoggingEvent> {
  private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

  /** Beyond this, the oldest message is forgotten, and may be logged again within the minute. */
  private static final int MESSAGES_MAX = 256;

  /** Matches UUIDs and numbers, but not the digits inside a member's id. */
  private static final Pattern VARYING = Pattern.compile("[0-9a-f-]{36}|(?<![\\p{Alnum}])\\d+");

  private final LongSupplier nanoClock;
  private final LinkedHashMap<String, Long> loggedAtNs = new LinkedHashMap<>();

  RaftRepeatFilter(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  @Override
  public FilterReply decide(ILoggingEvent event) {
    if (!event.getLoggerName().startsWith("org.apache.ratis.")) {
      return FilterReply.NEUTRAL;
    }
    IThrowableProxy cause = event.getThrowableProxy();
    if (cause != null && cause.getClassName().endsWith(".ServerNotReadyException")) {
      // Harmless: the leader called while this server was starting or stopping, and will retry.
      return FilterReply.DENY;
    }
    String text =
        event.getFormattedMessage()
            + (cause == null ? "" : cause.getClassName() + " " + cause.getMessage());
    return isRepeat(VARYING.matcher(text).replaceAll("#")) ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private synchronized boolean isRepeat(String message) {
    long nowNs = nanoClock.getAsLong();
    Long lastNs = loggedAtNs.get(message);
    if (lastNs != null && nowNs - lastNs < INTERVAL_NS) {
      return true;
    }
    loggedAtNs.putLast(message, nowNs);
    if (loggedAtNs.size() > MESSAGES_MAX) {
      loggedAtNs.pollFirstEntry();
    }
    return false;
  }
}
