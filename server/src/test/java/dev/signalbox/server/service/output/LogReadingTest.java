package dev.signalbox.server.service.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.LogChunk;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogReadingTest {
  private static final int TASKS = 300;
  private static final List<String> NAMES =
      IntStream.range(0, TASKS).mapToObj(task -> "t" + task).toList();

  private final FakeReplica node = new FakeReplica();
  private final RunId run =
      node.submitted(
          Submission.of(
              JobSpec.of(
                  "many",
                  NAMES.stream()
                      .map(name -> TaskSpec.of(name, new Action.Script("true")))
                      .toArray(TaskSpec[]::new))));

  private LogReading open(boolean follow) {
    var limits = new ServiceLimits(4096, 3, 1024, Duration.ofSeconds(30), 1, false);
    var request = LogsRequest.newBuilder().setRun(run.toString()).setFollow(follow).build();
    return node.service(limits, Runnable::run).fetches().logs(Caller.ANONYMOUS, request);
  }

  private void write(int task, int attempt, String text) {
    node.write(run, task, attempt, new Frame.Log(StreamKind.STDOUT, text.getBytes(UTF_8)));
  }

  private void runTask(int task) {
    node.assign(run, task);
    write(task, 1, NAMES.get(task));
    node.end(run, task, Outcome.exited(0), false);
  }

  private static List<String> texts(List<LogChunk> chunks) {
    return chunks.stream().map(chunk -> chunk.getData().toStringUtf8()).toList();
  }

  private static List<String> next(LogReading reading) throws InterruptedException {
    return texts(reading.next(new Presence()).orElseThrow());
  }

  private static List<String> rest(LogReading reading) throws InterruptedException {
    List<String> all = new ArrayList<>();
    Optional<List<LogChunk>> chunks = reading.next(new Presence());
    while (chunks.isPresent()) {
      all.addAll(texts(chunks.get()));
      chunks = reading.next(new Presence());
    }
    return all;
  }

  @Test
  void aFinishedRunTakesTwoReadsForEachTask() throws InterruptedException {
    IntStream.range(0, TASKS).forEach(task -> runTask(TASKS - 1 - task));
    node.finish(run, RunState.SUCCEEDED, "");
    assertThat(rest(open(false))).isEqualTo(NAMES.reversed());
    assertThat(node.reads.get()).isEqualTo(2 * TASKS);
  }

  @Test
  void followingDoesNotReadFinishedTasksAgain() throws InterruptedException {
    LogReading reading = open(true);
    for (int task = 0; task < TASKS; task++) {
      runTask(task);
      assertThat(next(reading)).containsExactly(NAMES.get(task));
    }
    node.finish(run, RunState.SUCCEEDED, "");
    assertThat(rest(reading)).isEmpty();
    assertThat(node.reads.get()).isEqualTo(2 * TASKS);
  }

  @Test
  void tasksThatRunAtOnceAreReadInOnePass() throws InterruptedException {
    for (int task = 0; task < TASKS; task++) {
      node.assign(run, task);
      write(task, 1, NAMES.get(task));
    }
    assertThat(rest(open(false))).isEqualTo(NAMES);
    assertThat(node.reads.get()).isEqualTo(2 * TASKS);
  }

  @Test
  void theEndOfAnAttemptComesBeforeItsRetry() throws InterruptedException {
    node.assign(run, 0);
    write(0, 1, "begin");
    runTask(1);
    LogReading reading = open(true);
    assertThat(next(reading)).containsExactly("begin");
    assertThat(next(reading)).containsExactly("t1");
    write(0, 1, "end");
    node.end(run, 0, Outcome.exited(1), true);
    node.assign(run, 0);
    write(0, 2, "again");
    node.end(run, 0, Outcome.exited(0), false);
    node.finish(run, RunState.SUCCEEDED, "");
    assertThat(rest(reading)).containsExactly("end", "again");
  }

  @Test
  void lateOutputOfALostAttemptIsStillFollowed() throws InterruptedException {
    node.assign(run, 0);
    node.end(run, 0, new Outcome(AttemptState.LOST, -1, 0, ""), false);
    runTask(1);
    LogReading reading = open(true);
    assertThat(next(reading)).containsExactly("t1");
    write(0, 1, "late");
    node.finish(run, RunState.FAILED, "");
    assertThat(rest(reading)).containsExactly("late");
  }
}
