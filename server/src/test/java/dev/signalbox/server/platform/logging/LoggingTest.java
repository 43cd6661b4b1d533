package dev.signalbox.server.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LoggingTest {
  private static final String RATIS = "org.apache.ratis.server.leader.LogAppender";

  private final LoggerContext context = new LoggerContext();
  private long nowNs;
  private final RaftRepeatFilter filter = new RaftRepeatFilter(() -> nowNs);

  private LoggingEvent warning(String logger, String message, String cause) {
    return new LoggingEvent(
        "", context.getLogger(logger), Level.WARN, message, new IOException(cause), null);
  }

  private boolean logged(String logger, String message, String cause) {
    return filter.decide(warning(logger, message, cause)) != FilterReply.DENY;
  }

  @Test
  void ratisWarningsAreEnabledAndRateLimited() {
    new Logging().configure(context);
    assertThat(context.getLogger(RATIS).isWarnEnabled()).isTrue();
    var console = context.getLogger("ROOT").getAppender("stderr");
    LoggingEvent event = warning(RATIS, "n1->n2 failed", "refused");
    assertThat(console.getFilterChainDecision(event)).isEqualTo(FilterReply.NEUTRAL);
    assertThat(console.getFilterChainDecision(event)).isEqualTo(FilterReply.DENY);
  }

  @Test
  void aRepeatIsLoggedOnceAMinute() {
    assertThat(logged(RATIS, "n1->n2 failed (retry=1)", "after 4.9s")).isTrue();
    nowNs = TimeUnit.SECONDS.toNanos(59);
    assertThat(logged(RATIS, "n1->n2 failed (retry=11)", "after 5.0s")).isFalse();
    nowNs = TimeUnit.SECONDS.toNanos(60);
    assertThat(logged(RATIS, "n1->n2 failed (retry=21)", "after 5.0s")).isTrue();
  }

  @Test
  void differentMemberCauseOrLibraryIsNotSuppressed() {
    assertThat(logged(RATIS, "n1->n2 failed", "refused")).isTrue();
    assertThat(logged(RATIS, "n1->n3 failed", "refused")).isTrue();
    assertThat(logged(RATIS, "n1->n2 failed", "too large")).isTrue();
    assertThat(logged("dev.signalbox.server.Server", "n1->n2 failed", "refused")).isTrue();
  }
}
