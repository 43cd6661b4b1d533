package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine.StopReason;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that are still running when the main process of a task exits. */
@Tag("slow")
class LeftoverProcessesTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);

  @TempDir Path directory;

  private final Recorder recorder = new Recorder(() -> {});
  private Supervisors supervisors;
  private ProcessEngine engine;

  @BeforeEach
  void open() {
    supervisors = Supervisors.of(worker(), SupervisorFixture.supervisorCommand()).begin();
    var config = new SupervisedEngine.Config(worker(), Map.of("PATH", "/usr/bin:/bin"), 1 << 20);
    engine = new ProcessEngine(config, supervisors, recorder);
    engine.recover(Set.of());
  }

  @AfterEach
  void close() {
    supervisors.close();
    SupervisorFixture.clean(worker());
  }

  private Path worker() {
    return directory.resolve("worker");
  }

  private Path output() {
    return directory.resolve("frames");
  }

  private void start(String script) {
    TaskSpec task = TaskSpec.of(KEY.task(), new Action.Script("#!/bin/bash\n" + script));
    engine.start(new AttemptOrder(KEY, "job", task, Map.of(), output()));
  }

  private void awaitSuccess() {
    assertThat(recorder.awaitEnd(KEY)).isEqualTo(Outcome.exited(0));
    assertThat(SupervisorFixture.workingIn(worker())).isEmpty();
  }

  /** A fast script can exit before the supervisor has recorded its start. */
  @Test
  void filtersOfManyShortTasksAllFinish() throws IOException {
    TaskSpec task =
        TaskSpec.of("task", new Action.Script("#!/bin/bash\nexec > >(sleep 1; cat)\necho hello"));
    List<AttemptKey> keys =
        IntStream.rangeClosed(1, 100)
            .mapToObj(i -> new AttemptKey(new RunId(i), "task", 1, i))
            .toList();
    for (AttemptKey key : keys) {
      engine.start(
          new AttemptOrder(key, "job", task, Map.of(), directory.resolve("" + key.fence())));
    }
    for (AttemptKey key : keys) {
      assertThat(recorder.awaitEnd(key).exitCode()).isZero();
      assertThat(Recorder.text(directory.resolve("" + key.fence()), StreamKind.STDOUT))
          .isEqualTo("hello\n");
    }
  }

  private String stdout() throws IOException {
    return Recorder.text(output(), StreamKind.STDOUT);
  }

  private List<String> notices() throws IOException {
    return Recorder.frames(output()).stream()
        .filter(Frame.Notice.class::isInstance)
        .map(frame -> ((Frame.Notice) frame).text())
        .toList();
  }

  @Test
  void aSlowOutputFilterFinishes() throws IOException {
    start("exec > >(sleep 2.5; tr a-z A-Z) 2>&1\necho one; echo two >&2");
    awaitSuccess();
    assertThat(stdout()).isEqualTo("ONE\nTWO\n");
    assertThat(notices()).isEmpty();
  }

  @Test
  void aFilterThatOnlyWritesAFileFinishes() throws IOException {
    Path file = directory.resolve("log");
    start("exec >/dev/null 2>&1\nexec > >(sleep 0.3; cat >'" + file + "')\necho one");
    awaitSuccess();
    assertThat(Files.readString(file)).isEqualTo("one\n");
  }

  @Test
  void aBackgroundCommandIsKilledAndNamedAndTheFilterStillFinishes() throws IOException {
    // sort prints nothing until sleep, which has inherited the pipe, is gone.
    start("exec > >(sort)\nsleep 3001 &\necho b; echo a");
    awaitSuccess();
    assertThat(stdout()).isEqualTo("a\nb\n");
    assertThat(notices())
        .singleElement()
        .asString()
        .contains("killed 1 background process ", "sleep (pid ")
        .doesNotContain("sort", "3001");
  }

  @Test
  void aDaemonIsKilledAndNamed() throws IOException {
    start(
        "setsid sleep 3001 >/dev/null 2>&1 &\n"
            + "until [ \"$(cat /proc/$!/comm)\" = sleep ]; do sleep 0.01; done");
    awaitSuccess();
    assertThat(notices()).singleElement().asString().contains("sleep (pid ");
  }

  @Test
  void aStopEndsTheWaitForAFilter() throws IOException {
    start(
        "exec > >(cat >/dev/null; while [ -e /proc/$$ ]; do sleep 0.01; done;"
            + " echo ready; sleep 10; echo late)");
    recorder.awaitBytes(KEY, 1);
    engine.stop(KEY, StopReason.CANCEL, 0);
    awaitSuccess();
    assertThat(stdout()).isEqualTo("ready\n");
    assertThat(notices()).singleElement().asString().contains("killed");
  }

  @Test
  void aProcessWithTheMarkOfItsRunServesLaterAttemptsAndIsKilledAfterTheLast() throws Exception {
    // Keep another attempt of the same run alive. Otherwise the supervisor would kill the run's
    // shared process after an idle timeout, and the test would depend on timing.
    AttemptKey other = new AttemptKey(KEY.run(), "other", 1, 2);
    TaskSpec sleep = TaskSpec.of("other", new Action.Script("echo up; exec sleep 3002"));
    engine.start(new AttemptOrder(other, "job", sleep, Map.of(), directory.resolve("other")));
    recorder.awaitBytes(other, 1);
    start(sharedProcess(1));
    assertThat(recorder.awaitEnd(KEY)).isEqualTo(Outcome.exited(0));
    ProcessHandle shared = ProcessHandle.of(Long.parseLong(stdout().strip())).orElseThrow();

    // Check that the shared process survives: an ordinary orphan would be killed meanwhile.
    AttemptKey next = new AttemptKey(KEY.run(), "next", 1, 3);
    String check =
        "until [ -e %s ]; do sleep 0.05; done; sleep 0.2; kill -0 %d"
            .formatted(directory.resolve("go"), shared.pid());
    engine.start(
        new AttemptOrder(
            next,
            "job",
            TaskSpec.of("next", new Action.Script("echo up; " + check)),
            Map.of(),
            directory.resolve("next")));
    recorder.awaitBytes(next, 1);
    engine.stop(other, StopReason.CANCEL, 0);
    recorder.awaitEnd(other);
    Files.createFile(directory.resolve("go"));

    assertThat(recorder.awaitEnd(next)).isEqualTo(Outcome.exited(0));
    assertThat(shared.onExit()).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void theMarkOfARunWithoutAttemptsDoesNotProtectAProcess() throws IOException {
    start(sharedProcess(2));
    awaitSuccess();
    assertThat(notices()).singleElement().asString().contains("sleep (pid ");
  }

  private static String sharedProcess(long run) {
    return """
        env -u SIGNALBOX_ATTEMPT prlimit --rttime=%d: setsid sleep 3001 >/dev/null 2>&1 &
        until [ "$(cat /proc/$!/comm)" = sleep ]; do sleep 0.01; done
        echo $!
        """
        .formatted((1L << 61) + run);
  }
}
