package dev.signalbox.bench;

import dev.signalbox.core.attempt.AssignmentPlanner;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Whether the state machine's time for one run or task grows with the size of the state. */
final class StateScaling {
  private static final WorkerId WORKER = new WorkerId("w1");
  private static final int RUNS = 4_000;

  private final State state = new State();
  private long index;

  private StateScaling() {
    apply(new QueueCommand.RegisterWorker(WORKER, 1));
  }

  static List<Figure> all() {
    return List.of(
        Scaling.figure(
            "state_run",
            1_000,
            100_000,
            size -> new StateScaling().nsPerRun(size, _ -> job(task(0)).withPriority(-1))),
        Scaling.figure(
            "state_labels",
            200,
            20_000,
            size -> new StateScaling().nsPerRun(size, i -> job(task(0).withRunsOn("host=h" + i)))),
        Scaling.figure("state_task", 100, 9_999, size -> new StateScaling().nsPerTask(size)),
        Scaling.figure(
            "state_for_each", 200, 5_000, size -> new StateScaling().nsPerForEach(size)));
  }

  private double nsPerRun(int waiting, IntFunction<Submission> other) {
    for (int i = 0; i < waiting; i++) {
      submit(other.apply(i));
    }
    long startNs = System.nanoTime();
    for (int i = 0; i < RUNS; i++) {
      complete(submit(job(task(0))), 0);
    }
    return (System.nanoTime() - startNs) / (double) RUNS;
  }

  private double nsPerTask(int count) {
    TaskSpec[] tasks =
        IntStream.rangeClosed(0, count).mapToObj(StateScaling::task).toArray(TaskSpec[]::new);
    tasks[count] =
        tasks[count].withNeeds(
            Stream.of(tasks).limit(count).map(TaskSpec::name).toArray(String[]::new));
    RunId id = submit(job(tasks));
    long startNs = System.nanoTime();
    for (int i = 0; i < count; i++) {
      complete(id, i);
    }
    return (System.nanoTime() - startNs) / (double) count;
  }

  private double nsPerForEach(int count) {
    TaskSpec[] tasks =
        IntStream.range(0, count)
            .mapToObj(i -> task(i).withFanOut(FanOut.over("params.shops", 0)))
            .toArray(TaskSpec[]::new);
    Submission submission = job(tasks).withParams(Map.of("shops", "north"));
    long startNs = System.nanoTime();
    submit(submission);
    return (System.nanoTime() - startNs) / (double) count;
  }

  private static TaskSpec task(int number) {
    return TaskSpec.of("t" + number, new Action.Command(List.of("true")));
  }

  private static Submission job(TaskSpec... tasks) {
    return Submission.of(JobSpec.of("job", tasks));
  }

  private RunId submit(Submission submission) {
    return Objects.requireNonNull(apply(new RunCommand.SubmitRun(submission)).run()).id();
  }

  private void complete(RunId id, int task) {
    AssignmentPlanner.assignAll(state, new AttemptCommand.FillSlots(List.of(WORKER)), this::apply);
    Run run = state.run(id).orElseThrow();
    AttemptKey key = run.key(task, run.task(task).last().orElseThrow());
    apply(new AttemptCommand.ReportStarted(key, 1));
    apply(new AttemptCommand.ReportEnded(key, Outcome.exited(0), 0, 0));
  }

  private Decision.Accepted apply(Command command) {
    Decision decision = state.apply(++index, 1, command);
    if (decision instanceof Decision.Accepted accepted) {
      return accepted;
    }
    throw new IllegalStateException(decision.toString());
  }
}
