package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tasks with {@code job} and {@code separate: true}. */
class SeparateRunsTest {
  private static final WorkerId WORKER = new WorkerId("n1");
  private static final String INNER =
      "{name: inner, concurrency: 1, params: {item: ''}, tasks: {work: {script: x}}}";

  private final JobDriver driver = new JobDriver();

  private List<Run> inner() {
    return driver.state.runs().values().stream()
        .filter(run -> run.spec().name().equals("inner"))
        .toList();
  }

  private void end(Run run, int code) {
    var key = run.key(0, run.liveAttempt(0));
    driver.apply(new AttemptCommand.ReportEnded(key, Outcome.exited(code), 0, 0));
  }

  @Test
  void theTaskEndsWithItsRunAndSoDoesATaskThatWaitsForItsOwn() {
    driver.register(INNER);
    driver.register("{name: middle, tasks: {call: {job: inner, separate: true}}}");
    driver.submit("tasks: {call: {job: middle, separate: true}}");
    assertThat(Reasons.of(driver.state, driver.run(), _ -> true).toString())
        .contains("waits for the run r2");

    end(inner().getFirst(), 3);

    assertThat(driver.state.runs()).isEmpty();
    assertThat(driver.run().message()).contains("r2 of middle ended as FAILED", "exit code 3");
  }

  @Test
  void aRunThatEndsAtOnceEndsTheTask() {
    driver.register("{name: empty, tasks: {work: {script: x, if: 1 == 2}}}");
    driver.submit("tasks: {call: {job: empty, separate: true}}");
    assertThat(driver.run().state()).isEqualTo(RunState.SUCCEEDED);
    assertThat(driver.run().values(0).texts()).isEqualTo(Map.of("run", "r2"));
  }

  @Test
  void aRetryAfterATimeoutWaitsForTheSameRunAndACancelLeavesIt() {
    driver.register(INNER);
    driver.submit("tasks: {call: {job: inner, separate: true, timeout: 1m, retries: 1}}");
    driver.timeOut("call", 60_000);
    assertThat(driver.task("call").attempts()).hasSize(2);

    driver.apply(new RunCommand.CancelRun(driver.current, StopCause.CANCEL, ""));
    driver.end("call", new Outcome(AttemptState.CANCELLED, -1, 0, ""));

    assertThat(inner()).extracting(Run::state).containsExactly(RunState.RUNNING);
    end(inner().getFirst(), 0);
    assertThat(driver.run().state()).isEqualTo(RunState.CANCELLED);
  }

  static IntStream seeds() {
    return IntStream.range(0, 40);
  }

  /**
   * Each item of the task "call" starts the job "inner" as a separate run. Despite random worker
   * losses, it must start another run only to retry a failed one, and must end with its last run's
   * outcome.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void noLossOfAWorkerStartsASecondRunOrLosesAResult(int seed) {
    Random random = new Random(Long.getLong("signalbox.seed", 0) + seed);
    int retries = random.nextInt(2);
    driver.register(
        INNER.replace("script: x", "script: x, retries: 100, exit-codes: {no-retry: 1}"));
    driver.submit(
        "tasks: {call: {for-each: [a, b, c], job: inner, separate: true, params: {item: '${each}'}, retries: %d}}"
            .formatted(retries));
    Map<String, List<Boolean>> results = new TreeMap<>();
    for (int step = 0; !driver.state.runs().isEmpty(); step++) {
      assertThat(step).isLessThan(200);
      assertThat(inner()).extracting(SeparateRunsTest::item).doesNotHaveDuplicates();
      assertThat(inner()).filteredOn(run -> run.state() == RunState.RUNNING).hasSize(1);
      Run run =
          inner().stream().filter(each -> each.state() == RunState.RUNNING).toList().getFirst();
      int choice = random.nextInt(5);
      boolean hasWorker = driver.state.worker(WORKER).isPresent();
      if (choice == 0 && hasWorker) {
        driver.apply(new AttemptCommand.LoseWorker(WORKER, 0));
      } else if (choice == 1) {
        results.computeIfAbsent(item(run), _ -> new ArrayList<>()).add(false);
        cancel(run, hasWorker);
        driver.apply(new QueueCommand.RegisterWorker(WORKER, 100));
      } else if (hasWorker) {
        results.computeIfAbsent(item(run), _ -> new ArrayList<>()).add(choice > 2);
        end(run, choice > 2 ? 0 : 1);
      } else {
        driver.apply(new QueueCommand.RegisterWorker(WORKER, 100));
      }
    }
    assertThat(results).containsOnlyKeys("a", "b", "c");
    results.forEach(
        (item, ends) -> {
          assertThat(ends).hasSizeLessThanOrEqualTo(retries + 1);
          assertThat(ends.subList(0, ends.size() - 1)).doesNotContain(true);
          assertThat(driver.task("call." + item).state())
              .isEqualTo(ends.getLast() ? TaskState.SUCCEEDED : TaskState.FAILED);
        });
  }

  private static String item(Run run) {
    return run.submission().params().getOrDefault("item", "");
  }

  private void cancel(Run run, boolean isLive) {
    RunId id = run.id();
    driver.apply(new RunCommand.CancelRun(id, StopCause.CANCEL, ""));
    if (isLive) {
      Outcome stopped = new Outcome(AttemptState.CANCELLED, -1, 0, "");
      driver.apply(new AttemptCommand.ReportEnded(run.key(0, run.liveAttempt(0)), stopped, 0, 0));
    }
  }
}
