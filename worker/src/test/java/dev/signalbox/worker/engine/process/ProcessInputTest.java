package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.tck.Recorder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
final class ProcessInputTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);

  private final Path directory;
  private Recorder recorder = new Recorder(() -> {});
  private Supervisors supervisors;
  private ProcessEngine engine;

  ProcessInputTest(@TempDir Path directory) {
    this.directory = directory;
    supervisors = supervisors(directory);
    engine = engine();
    assertThat(engine.recover(Set.of())).isEmpty();
  }

  private static Supervisors supervisors(Path directory) {
    return Supervisors.of(directory.resolve("worker"), SupervisorFixture.supervisorCommand())
        .begin();
  }

  private ProcessEngine engine() {
    Map<String, String> env = Map.of("PATH", "/usr/bin:/bin");
    var config = new SupervisedEngine.Config(directory.resolve("worker"), env, 4 << 20);
    return new ProcessEngine(config, supervisors, recorder);
  }

  /** Simulates a server crash and restart. */
  private void reopen() {
    supervisors.close();
    recorder = new Recorder(() -> {});
    supervisors = supervisors(directory);
    engine = engine();
    assertThat(engine.recover(Set.of(KEY))).isEmpty();
  }

  @AfterEach
  void endSupervisor() {
    supervisors.close();
    SupervisorFixture.clean(directory.resolve("worker"));
  }

  private void start(String... argv) {
    TaskSpec task = TaskSpec.of("task", new Action.Command(List.of(argv))).withInput();
    Path output = directory.resolve("output");
    engine.start(new AttemptOrder(KEY, "job", task, Map.of(), output));
    recorder.awaitStart(KEY);
  }

  private CompletableFuture<InputTaken> send(long offset, byte[] data, boolean end) {
    return engine.input(KEY, new InputPart(offset, data, end)).toCompletableFuture();
  }

  private String stdout() throws Exception {
    return Recorder.text(directory.resolve("output"), StreamKind.STDOUT);
  }

  @Test
  void deliversEachByteOnceDespiteResendsAndRestarts() throws Exception {
    byte[] bytes = new byte[3 << 20];
    new Random(7).nextBytes(bytes);
    start("cat");
    int offset = 0;
    boolean reopened = false;
    while (offset < bytes.length) {
      if (!reopened && offset > bytes.length / 2) {
        reopened = true;
        reopen();
      }
      // Resend up to 1,000 bytes with each part, to check that the supervisor skips duplicate
      // input.
      int from = Math.max(0, offset - 1_000);
      byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + 60_001));
      InputTaken taken = send(from, part, from + part.length == bytes.length).get();
      assertThat(taken.offset()).isGreaterThanOrEqualTo(offset);
      offset = (int) taken.offset();
    }
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(Recorder.stream(directory.resolve("output"), StreamKind.STDOUT)).isEqualTo(bytes);
    assertThat(send(offset, new byte[0], true).get()).isEqualTo(new InputTaken(offset, true));
  }

  @Test
  void senderBlocksWhileProcessDoesNotRead() throws Exception {
    Path go = directory.resolve("go");
    start("sh", "-c", "until [ -e " + go + " ]; do sleep 0.01; done; wc -c");
    byte[] part = new byte[InputPart.BYTES_MAX];
    long offset = 0;
    CompletableFuture<InputTaken> answer = send(offset, part, false);
    // Send input until a part goes unacknowledged for a second, which means that the pipe and the
    // supervisor's buffer are full.
    while (answer.thenApply(taken -> true).completeOnTimeout(false, 1, TimeUnit.SECONDS).join()) {
      offset = answer.get().offset();
      assertThat(offset).isLessThan(1 << 20);
      answer = send(offset, part, false);
    }
    Files.createFile(go);
    offset = answer.get().offset();
    send(offset, new byte[0], true).get();
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(stdout().strip()).isEqualTo(Long.toString(offset));
  }

  @Test
  void truncatedInputNeverLooksComplete() throws Exception {
    start("sh", "-c", "sort; echo complete");
    send(0, "b\na\n".getBytes(StandardCharsets.UTF_8), false).get();
    reopen();
    engine.stop(KEY, Engine.StopReason.CANCEL, 1_000);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.CANCELLED);
    assertThat(directory.resolve("output")).doesNotExist();
  }

  @Test
  void aReaderThatOutlivesTheMainProcessSeesNoEndOfInputEither() throws Exception {
    start("sh", "-c", "exec 3<&0; (trap '' TERM; echo go; sort <&3; echo complete) & wait");
    send(0, "b\na\n".getBytes(StandardCharsets.UTF_8), false).get();
    recorder.awaitBytes(KEY, 1);
    engine.stop(KEY, Engine.StopReason.CANCEL, 1_000);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.CANCELLED);
    assertThat(stdout()).isEqualTo("go\n");
  }

  @Test
  void processThatClosesStdinGetsNoMoreInput() throws Exception {
    start("sh", "-c", "head -c 3; echo; exec <&-; exec sleep 1000");
    long offset = 0;
    InputTaken taken;
    do {
      taken =
          send(offset, "abcdef".getBytes(StandardCharsets.UTF_8), false).get(60, TimeUnit.SECONDS);
      offset = taken.offset();
    } while (!taken.closed());
    recorder.awaitBytes(KEY, 9);
    assertThat(stdout()).isEqualTo("abc\n");
  }
}
