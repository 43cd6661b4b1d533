package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests attempts whose files cannot be written. */
final class FullDiskTest {
  private static final AttemptKey KEY = new AttemptKey(new RunId(1), "task", 1, 1);

  private final Path directory;
  private final Supervisors supervisors;
  private final Recorder recorder = new Recorder(() -> {});

  FullDiskTest(@TempDir Path directory) {
    this.directory = directory;
    supervisors = Supervisors.of(directory, SupervisorFixture.supervisorCommand());
  }

  @AfterEach
  void close() {
    supervisors.close();
  }

  /** An engine that fails with the given errors in order. */
  private final class Unlucky extends SupervisedEngine {
    private final Deque<String> problems;

    private Unlucky(String... problems) {
      super("process", new Config(directory, Map.of(), 1), supervisors, recorder);
      this.problems = new ArrayDeque<>(List.of(problems));
    }

    @Override
    protected Launch launch(AttemptOrder order, AttemptPlace made, String workdir)
        throws IOException {
      throw new IOException(problems.remove());
    }
  }

  @Test
  void otherErrorAfterDiskRecoversFailsAttempt() {
    TaskSpec task = TaskSpec.of("task", new Action.Command(List.of("true")));
    String other = "SB-SQL-404: there is no password";
    new Unlucky("No space left on device", "Disk quota exceeded", other)
        .start(new AttemptOrder(KEY, "job", task, Map.of(), directory.resolve("output")));

    Outcome outcome = recorder.awaitEnd(KEY);
    assertThat(outcome.state()).isEqualTo(AttemptState.FAILED);
    assertThat(outcome.message()).isEqualTo(other);
  }
}
