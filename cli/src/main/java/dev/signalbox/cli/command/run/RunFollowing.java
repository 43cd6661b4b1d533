package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.cli.follow.FollowView;
import dev.signalbox.cli.follow.Follower;
import dev.signalbox.cli.follow.TextView;
import dev.signalbox.cli.session.Outcomes;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.UiLinks;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.wire.Interrupts;
import java.io.IOException;
import java.time.Duration;

/** Follows a run that this command submitted, and handles Ctrl-C with {@link InterruptPolicy}. */
final class RunFollowing implements InterruptPolicy.Actions {
  private static final Duration GRACE_DEFAULT = Duration.ofSeconds(10);
  private static final Duration BEYOND_GRACE = Duration.ofSeconds(5);
  private final ProcessContext context;
  private final Session session;
  private final Job job;
  private final FollowView view;
  private final Follower follower;
  private long exitRequests;

  RunFollowing(ProcessContext context, Session session, Job job, FollowView view) {
    this.context = context;
    this.session = session;
    this.job = job;
    this.view = view;
    this.follower = new Follower(session.link(), view, job.getToken());
  }

  /** The run's final status, and whether the user pressed Ctrl-C. */
  record Ended(JobStatus status, boolean interrupted) {
    int exitCode() {
      return interrupted ? ExitCode.INTERRUPTED : Outcomes.exitCode(status);
    }
  }

  /** Starts forwarding standard input to the run's task until end of file. */
  void sendInput() {
    TaskInput to = new TaskInput(session.link(), job.getId());
    Thread.ofPlatform().daemon().name("input").start(() -> sendInput(to));
  }

  private void sendInput(TaskInput to) {
    byte[] bytes = new byte[InputPart.BYTES_MAX];
    try {
      for (int count = 0; count >= 0; count = context.input().read(bytes)) {
        if (!to.send(bytes, count)) {
          return;
        }
      }
      to.end();
    } catch (IOException | CliException e) {
      // Cancel the run, so that the task does not treat truncated input as complete.
      view.notice("the input could not be sent: " + e.getMessage());
      cancel();
    }
  }

  Ended follow(JobSpec spec) {
    Duration cancelTime = grace(spec).plus(BEYOND_GRACE);
    InterruptPolicy policy = new InterruptPolicy(cancelsOnFirstInterrupt(spec), cancelTime, this);
    Interrupts.onInterrupt(policy::interrupt);
    JobStatus status;
    try (var _ =
        view instanceof TextView
            ? new WaitNotices(session, job.getId(), view, context.clock().getZone())
            : null) {
      status = follower.follow();
    }
    view.close();
    return new Ended(status, policy.interrupted());
  }

  private boolean cancelsOnFirstInterrupt(JobSpec spec) {
    return session.isLocal() || spec.getTasksList().stream().anyMatch(TaskSpec::getInput);
  }

  private static Duration grace(JobSpec spec) {
    Duration longest = Duration.ZERO;
    for (TaskSpec task : spec.getTasksList()) {
      Duration grace = task.hasGrace() ? Times.duration(task.getGrace()) : GRACE_DEFAULT;
      longest = grace.compareTo(longest) > 0 ? grace : longest;
    }
    return longest;
  }

  @Override
  public void say(String text) {
    view.notice(text);
  }

  @Override
  public void cancel() {
    CancelRequest request =
        CancelRequest.newBuilder().setRun(job.getId()).setReason("interrupted by Ctrl-C").build();
    try {
      session.call(stub -> stub.cancel(request));
    } catch (CliException e) {
      view.notice("could not cancel: " + e.line());
    }
  }

  @Override
  public String resumeCommand() {
    String there =
        session.isLocal() ? session.options() : "--server " + session.link().describe() + " ";
    return "signalbox fetch --follow " + there + follower.token();
  }

  @Override
  public void showLink() {
    UiLinks.hint(context, session, job.getId()).ifPresent(view::notice);
  }

  @Override
  public void exitAfter(Duration time) {
    long mine = nextExitRequest();
    Thread.ofPlatform()
        .daemon()
        .name("leave")
        .start(
            () -> {
              if (slept(time) && latestExitRequest() == mine) {
                leave();
              }
            });
  }

  private synchronized long nextExitRequest() {
    return ++exitRequests;
  }

  private synchronized long latestExitRequest() {
    return exitRequests;
  }

  private static boolean slept(Duration time) {
    try {
      Thread.sleep(time.toMillis());
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  /** Exits the program, even if the network or the terminal is blocked. */
  private void leave() {
    Thread closing =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  view.close();
                  flush(context.terminal());
                });
    try {
      closing.join(500);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(ExitCode.INTERRUPTED);
  }

  private static void flush(Terminal terminal) {
    try {
      terminal.flush();
    } catch (Terminal.OutputClosed e) {
      // The output is closed, and the program is exiting anyway.
      return;
    }
  }
}
