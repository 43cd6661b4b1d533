package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.cli.follow.FollowView;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Says why a run that is being followed makes no progress. */
final class WaitNotices implements AutoCloseable {
  private static final Duration FIRST_CHECK = Duration.ofSeconds(3);
  private static final Duration CHECK_MAX = Duration.ofSeconds(20);
  private static final Duration CALL_TIME = Duration.ofSeconds(5);

  /** Caps the notices, because a wait reason, such as a queue's list of runs, can keep changing. */
  private static final int NOTICES_MAX = 20;

  private final Session session;
  private final GetRequest run;
  private final FollowView view;
  private final ZoneId zone;
  private final Set<String> shown = new HashSet<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  WaitNotices(Session session, String run, FollowView view, ZoneId zone) {
    this.session = session;
    this.run = GetRequest.newBuilder().setRun(run).build();
    this.view = view;
    this.zone = zone;
    Thread.ofPlatform().daemon().name("wait-notices").start(this::watch);
  }

  private void watch() {
    long pauseMs = FIRST_CHECK.toMillis();
    try {
      while (shown.size() < NOTICES_MAX && !closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
        reasons().stream()
            .filter(reason -> !shown.contains(reason.getText()))
            .findFirst()
            .ifPresent(this::show);
        pauseMs = Math.min(2 * pauseMs, CHECK_MAX.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<WhyResponse.Reason> reasons() {
    try {
      WhyResponse why = session.link().call(RetryPeriod.NONE, CALL_TIME, stub -> stub.why(run));
      return why.getReasonsList().stream().filter(WhyResponse.Reason::getStalled).toList();
    } catch (CliException e) {
      // Ignored, because Follower already reports an unreachable server.
      return List.of();
    }
  }

  private synchronized void show(WhyResponse.Reason reason) {
    if (closed.getCount() > 0) {
      shown.add(reason.getText());
      view.notice(
          (reason.getTask().isEmpty() ? run.getRun() + ": " : "") + WhyCommand.line(reason, zone));
    }
  }

  @Override
  public synchronized void close() {
    closed.countDown();
  }
}
