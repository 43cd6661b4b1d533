package dev.signalbox.armada.scripted;

import dev.signalbox.api.armada.EventMessage;
import dev.signalbox.api.armada.JobState;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A fake Armada for manual testing: {@code Main [PORT]}. Jobs succeed after two seconds. Jobs in
 * the namespace "fail" fail, and those in "long" take ten times as long.
 */
public final class Main {
  private static final int PORT = 50051;

  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    int port = arguments.length > 0 ? Integer.parseInt(arguments[0]) : PORT;
    ScriptedArmada armada = ScriptedArmada.start(port);
    ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
    armada
        .jobs()
        .onSubmit(
            job -> {
              Stage stage = new Stage(armada, job, time);
              stage.at(100, JobState.LEASED, Events.leased(job.id()));
              stage.at(200, JobState.PENDING, Events.pending(job.id()));
              stage.at(500, JobState.RUNNING, Events.running(job.id()));
              if (job.namespace().equals("fail")) {
                stage.at(2_000, JobState.FAILED, Events.failed(job.id(), "exit code 3"));
              } else {
                long ms = job.namespace().equals("long") ? 20_000 : 2_000;
                stage.at(ms, JobState.SUCCEEDED, Events.succeeded(job.id()));
              }
            });
    System.out.println("an Armada that runs nothing listens at " + armada.address());
    armada.await();
  }

  /** Schedules the state changes of one job. */
  private record Stage(
      ScriptedArmada armada, ScriptedJobs.Submitted job, ScheduledExecutorService time) {
    private void at(long ms, JobState state, EventMessage event) {
      var _ =
          time.schedule(
              () -> {
                if (armada.jobs().set(job.queue(), job.set(), job.id(), state)) {
                  armada.say(job.queue(), job.set(), event);
                }
              },
              ms,
              TimeUnit.MILLISECONDS);
    }
  }
}
