package dev.signalbox.server.platform.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.worker.background.Scheduler;
import dev.signalbox.worker.background.Uncaught;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case runs in a process of its own, which the failure may stop. */
@Tag("slow")
final class FatalErrorsTest {
  private record Ended(int exitCode, String log) {}

  static final class Program {
    private Program() {}

    static void main(String[] arguments) throws Exception {
      FatalErrors.install(SystemdService.none());
      Runnable error =
          () -> {
            throw new StackOverflowError("planted");
          };
      switch (arguments[0]) {
        case "ticker" -> new Ticker("ticks").every(1, error::run);
        case "virtual thread" -> Thread.startVirtualThread(error);
        case "callback" ->
            Uncaught.watch(
                CompletableFuture.failedStage(new IOException())
                    .whenComplete((_, _) -> error.run()));
        case "warm-up" -> {
          Logging.mute(WarmUpThreads::includeCurrent);
          WarmUpThreads.during(
              () -> Uncaught.watch(CompletableFuture.completedStage(0).thenRun(error)));
        }
        default -> survive(error);
      }
      // A fallback exit, so that a failing test does not hang.
      Thread.sleep(60_000);
      System.exit(0);
    }

    private static void survive(Runnable error) throws InterruptedException {
      Scheduler scheduler = new Scheduler("scheduler");
      Executor requests = FatalErrors.exempt(scheduler);
      requests.execute(error);
      CountDownLatch rounds = new CountDownLatch(2);
      Runnable round =
          () -> {
            rounds.countDown();
            throw new IllegalStateException("a failed round");
          };
      var _ = scheduler.scheduleWithFixedDelay(round, 0, 1, TimeUnit.MILLISECONDS);
      System.exit(rounds.await(60, TimeUnit.SECONDS) ? 0 : 2);
    }
  }

  private static Ended run(String place) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process process =
        new ProcessBuilder(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Program.class.getName(), place)
            .redirectErrorStream(true)
            .start();
    String log = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), log);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ticker", "virtual thread", "callback", "warm-up"})
  void anErrorInBackgroundWorkStopsTheProcessWithAMessage(String place) throws Exception {
    Ended ended = run(place);
    assertThat(ended.log()).contains("event=uncaught-exception", "SB-SERVER-501", "planted");
    assertThat(ended.exitCode()).isEqualTo(1);
  }

  @Test
  void anErrorInARequestAndAnExceptionInARoundAreOnlyLogged() throws Exception {
    Ended ended = run("request");
    assertThat(ended.log()).contains("planted", "a failed round").doesNotContain("SB-SERVER-501");
    assertThat(ended.exitCode()).isZero();
  }
}
