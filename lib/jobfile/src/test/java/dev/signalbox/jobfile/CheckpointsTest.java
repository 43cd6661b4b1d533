package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand.StoreCheckpoints;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.retry.RetryPlanner.Selection;
import dev.signalbox.core.run.Artifacts;
import dev.signalbox.core.run.Checkpoints;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints on the state machine. */
class CheckpointsTest {
  private static final String JOB =
      "params: {p: a}\ntasks: {load: {script: x}, m: {needs: load, python: 'a:b', retries: %d}}";

  private final JobDriver job = new JobDriver();

  private Checkpoints seen() {
    Run run = RunCodec.decode(RunCodec.encode(job.run()));
    assertThat(run).isEqualTo(job.run());
    return Checkpoints.of(run, run.spec().indexOf("m"));
  }

  private StoreCheckpoints request(String name, String value) {
    return new StoreCheckpoints(job.key("m"), seen().version(), Map.of(name, value));
  }

  private void failWithACheckpoint(String value) {
    job.submit(JOB.formatted(0));
    job.succeed("load");
    job.apply(request("a", value));
    job.exit("m", 1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void attemptsReadWhatWasAcknowledgedDespiteLateRequestsLossesAndRetries(long seed) {
    Random random = new Random(seed);
    Map<String, String> acknowledged = new TreeMap<>();
    List<StoreCheckpoints> sent = new ArrayList<>();
    job.submit(JOB.formatted(2));
    job.succeed("load");
    for (int step = 0, losses = 0; step < 200; step++) {
      int choice = random.nextInt(10);
      if (choice == 0) {
        // The network holds this request until its attempt has been replaced.
        sent.add(request("late", "1"));
        job.end("m", Outcome.lost("gone"));
        if (++losses % 3 == 0) {
          job.retry(Selection.UNFINISHED);
        } else {
          job.pass(3_600_000);
        }
        assertThat(job.apply(sent.getLast())).isInstanceOf(Decision.Rejected.class);
      } else if (choice < 4 && !sent.isEmpty()) {
        assertThat(job.apply(sent.get(random.nextInt(sent.size()))))
            .isInstanceOf(Decision.Rejected.class);
      } else {
        String name = "n" + random.nextInt(5);
        String value = choice == 9 ? "" : Integer.toString(step);
        sent.add(request(name, value));
        assertThat(job.apply(sent.getLast())).isInstanceOf(Decision.Accepted.class);
        acknowledged.compute(name, (_, _) -> value.isEmpty() ? null : value);
      }
      assertThat(seen().all()).isEqualTo(acknowledged);
    }
  }

  @ParameterizedTest
  @CsvSource({"'', a, 1", "'', b, 0", "m, a, 0", "load, a, 0"})
  void onlyARetryOfTheSameWorkInheritsThem(String task, String parameter, int count) {
    failWithACheckpoint("1");
    job.retry(
        task.isEmpty() ? Selection.UNFINISHED : new Selection(List.of(task), true, List.of()),
        Map.of("p", parameter));
    assertThat(seen().count()).isEqualTo(count);
  }

  @Test
  void aLargeValueStaysReferencedByTheFailedRunAndItsRetry() {
    Blob blob = new Blob("a".repeat(64), 20_000);
    failWithACheckpoint(new StoredValue(List.of(blob), blob.bytes(), 0).text());
    List<Blob> referenced = new ArrayList<>();
    Artifacts.forEachBlob(job.run(), referenced::add);
    job.retry(Selection.UNFINISHED);
    Artifacts.forEachBlob(job.run(), referenced::add);
    assertThat(referenced).containsExactly(blob, blob);
  }

  @Test
  void eachRepetitionStartsWithoutAny() {
    job.submit("tasks: {m: {python: 'a:b', repeat: {until: 'false', every: 1s, at-most: 3}}}");
    job.apply(request("a", "1"));
    job.succeed("m");
    job.pass(2_000);
    assertThat(job.running()).containsExactly("m");
    assertThat(seen().all()).isEmpty();
  }

  @Test
  void aValueBeyondTheLimitIsRejectedAndLosesNothing() {
    job.submit("tasks: {m: {python: 'a:b'}}");
    String value = "1".repeat(Checkpoints.SMALL_BYTES_MAX);
    int stored = 0;
    while (stored < 100 && job.apply(request("n" + stored, value)) instanceof Decision.Accepted) {
      stored++;
    }
    assertThat(stored).isBetween(30, 64).isEqualTo(seen().count());
    assertThat(job.apply(request("more", value)).toString()).contains("SB-TASK-421");
    assertThat(job.apply(request("n0", ""))).isInstanceOf(Decision.Accepted.class);
  }

  @Test
  void eachItemOfALoopHasItsOwn() {
    job.submit("tasks: {m: {script: x, checkpoints: true, for-each: [a, b], at-most: 2}}");
    job.apply(new StoreCheckpoints(job.key("m.a"), 0, Map.of("n", "1")));
    Run run = job.run();
    assertThat(Checkpoints.of(run, run.spec().indexOf("m.a")).count()).isEqualTo(1);
    assertThat(Checkpoints.of(run, run.spec().indexOf("m.b")).count()).isZero();
  }

  @Test
  void aContainerCannotHaveThem() {
    assertThat(JobDriver.read("{script: x, checkpoints: true, container: alpine}").toString())
        .contains("does not work in a container");
  }
}
