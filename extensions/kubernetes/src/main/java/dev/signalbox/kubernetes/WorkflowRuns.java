package dev.signalbox.kubernetes;

import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RunStage;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.kubernetes.argo.Runs;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.worker.ServerPort;
import dev.signalbox.sql.split.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives the Argo engine access to runs. {@code server} is a future, because the worker is created
 * before the server's state.
 */
record WorkflowRuns(CompletableFuture<ServerPort> server, DataSources sources) implements Runs {
  private Run run(AttemptKey key) {
    return server
        .join()
        .store()
        .history()
        .find(key.run())
        .orElseThrow(() -> new IllegalStateException(key.run() + " is not known here"));
  }

  @Override
  public List<String> before(AttemptKey key) {
    Run run = run(key);
    List<String> found = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Deque<String> needs = new ArrayDeque<>(run.taskSpec(run.spec().indexOf(key.task())).needs());
    while (!needs.isEmpty()) {
      String name = needs.remove();
      int task = run.spec().indexOf(name);
      if (!seen.add(name) || !run.task(task).state().terminal()) {
        continue;
      }
      if (Engines.isInWorkflow(run.taskSpec(task)) && !run.task(task).attempts().isEmpty()) {
        found.add(name);
      } else {
        // This dependency has no workflow step: it ran elsewhere, was skipped, or only groups other
        // tasks. Look at its own dependencies instead.
        needs.addAll(run.taskSpec(task).needs());
      }
    }
    return found;
  }

  @Override
  public List<Integer> steps(AttemptKey key) {
    Run run = run(key);
    return steps(run, run.spec().indexOf(key.task()));
  }

  private List<Integer> steps(Run run, int index) {
    TaskSpec task = run.taskSpec(index);
    if (!(task.action() instanceof Action.Database database)) {
      return List.of();
    }
    Action.Sql sql = database.sql();
    // Keep SQL with setup statements or artifacts in one step. Each step is a new pod, which would
    // repeat the setup and lack the files of earlier steps.
    List<Integer> all =
        sql.setup().isEmpty()
                && task.files().artifacts().isEmpty()
                && !RunStage.isInChain(task)
                && database.target().isNone()
            ? Steps.of(
                sql.text(),
                sources.kind(StoredSource.target(run, index, server.join().replica().values())))
            : List.of(1);
    String resumed = task.env().getOrDefault(SqlSteps.FROM_VARIABLE, "");
    int from =
        resumed.matches("[0-9]{1,10}")
            ? Math.clamp(Long.parseLong(resumed), 1, Integer.MAX_VALUE)
            : 1;
    return Stream.concat(Stream.of(from), all.stream().filter(first -> first > from)).toList();
  }

  @Override
  public int plannedSteps(RunId id) {
    return server.join().replica().live(id).stream()
        .flatMapToInt(
            run ->
                IntStream.range(0, run.tasks().size())
                    .filter(task -> !run.task(task).state().terminal())
                    .filter(
                        task ->
                            Engines.isInWorkflow(run.taskSpec(task))
                                && !run.taskSpec(task).standsForOthers())
                    .map(task -> Math.max(1, steps(run, task).size())))
        .sum();
  }

  @Override
  public boolean isStopping(RunId run) {
    return server.join().replica().live(run).filter(live -> live.stop().requested()).isPresent();
  }

  @Override
  public boolean hasWorkflow(RunId id) {
    List<Attempt> attempts =
        server.join().replica().live(id).stream().flatMap(WorkflowRuns::attemptsOnArgo).toList();
    return attempts.stream().anyMatch(attempt -> attempt.startedMs() > 0)
        && attempts.stream().noneMatch(attempt -> attempt.message().equals(DELETED));
  }

  private static Stream<Attempt> attemptsOnArgo(Run run) {
    return IntStream.range(0, run.tasks().size())
        .filter(task -> Engines.isInWorkflow(run.taskSpec(task)))
        .boxed()
        .flatMap(task -> run.task(task).attempts().stream());
  }

  @Override
  public Optional<RunState> end(RunId run) {
    return server.join().store().history().find(run).map(Run::state).filter(RunState::terminal);
  }

  @Override
  public void cancel(RunId run, String why) {
    try {
      server
          .join()
          .replica()
          .commands()
          .cancel(run, StopCause.AT_ONCE, why)
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  @Override
  public String retry(RunId run, boolean whole, String workflow) {
    if (!whole && end(run).isEmpty()) {
      throw new IllegalStateException(run + " is still being stopped");
    }
    RunRequest request =
        RunRequest.newBuilder()
            .setRetry(run.toString())
            .setUnfinished(!whole)
            .setRetryOptions(RetryOptions.newBuilder().setAuthor("Argo"))
            .setRequestId(workflow)
            .build();
    try {
      return run
          + " was retried as "
          + server
              .join()
              .submits()
              .run(Caller.SYSTEM, request)
              .toCompletableFuture()
              .join()
              .getId();
    } catch (ServiceException | CompletionException e) {
      ServiceException rejection = ApiErrors.from(e);
      return switch (rejection.status()) {
        case UNAVAILABLE, OUTCOME_UNKNOWN, DISK_FULL -> throw new IllegalStateException(rejection);
        default -> run + " was not retried: " + rejection.getMessage();
      };
    }
  }
}
