package dev.signalbox.server.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
final class TickerTest {
  private final BlockingQueue<Throwable> uncaught = new LinkedBlockingQueue<>();
  private final Error planted = new StackOverflowError("planted");

  private long fail() {
    Thread.currentThread().setUncaughtExceptionHandler((_, e) -> uncaught.add(e));
    throw planted;
  }

  @Test
  void anErrorOfARoundReachesTheUncaughtExceptionHandler() throws Exception {
    try (Ticker ticker = new Ticker("test")) {
      ticker.every(1, this::fail);
      assertThat(uncaught.take()).isSameAs(planted);
      assertThat(uncaught.take()).as("the next round, if the process lives").isSameAs(planted);
    }
  }

  @Test
  void errorOfAVariableDelayRoundReachesTheUncaughtExceptionHandler() throws Exception {
    try (Ticker ticker = new Ticker("test")) {
      ticker.again(this::fail, 1);
      assertThat(uncaught.take()).isSameAs(planted);
      assertThat(uncaught.take()).isSameAs(planted);
    }
  }
}
