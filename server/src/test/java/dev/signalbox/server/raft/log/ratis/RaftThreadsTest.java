package dev.signalbox.server.raft.log.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class RaftThreadsTest {
  @Test
  void aThreadThatFindsTheLogClosedIsReportedOnlyBeforeTheClose() throws Exception {
    List<String> reported = new CopyOnWriteArrayList<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((_, e) -> reported.add("" + e.getMessage()));
    try {
      RaftThreads threads = new RaftThreads();
      fail(threads, "open");
      threads.closing();
      fail(threads, "closed");
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
    assertThat(reported).contains("open").doesNotContain("closed");
  }

  /** Throws on a thread in a child thread group, which is how Ratis starts its threads. */
  private static void fail(RaftThreads threads, String message) throws Exception {
    Runnable failing =
        () -> {
          throw new IllegalStateException(message);
        };
    threads.call(() -> Thread.ofPlatform().group(new ThreadGroup("member")).start(failing)).join();
  }
}
