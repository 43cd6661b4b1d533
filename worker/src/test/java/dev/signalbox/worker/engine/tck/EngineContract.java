package dev.signalbox.worker.engine.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.Engine.StopReason;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every engine promises. A place says how to open it and in which words it is ordered. Those
 * that run programs promise more: {@link ProgramContract}.
 */
public abstract class EngineContract {
  static final AttemptKey KEY = key(1);

  @TempDir protected Path directory = Path.of("");

  protected Recorder recorder = new Recorder(() -> {});
  protected @Nullable Engine engine;

  /** Opens the place; what runs there from before is still there. */
  protected abstract Engine open(AttemptListener listener);

  /** Writes a line, then runs until it is stopped. */
  protected abstract Action hangs();

  /** Moves the place on, if it does not live by itself. */
  protected void drive() {}

  protected static AttemptKey key(long run) {
    return new AttemptKey(new RunId(run), "task", 1, 1);
  }

  protected Path output(AttemptKey key) {
    return directory.resolve(key.run() + ".frames");
  }

  protected AttemptOrder order(AttemptKey key, Action action) {
    return new AttemptOrder(
        key, "job", TaskSpec.of(key.task(), action), Map.of("day", "1"), output(key));
  }

  @BeforeEach
  void openPlace() {
    reopen();
    assertThat(current().recover(Set.of())).isEmpty();
  }

  @AfterEach
  void closePlace() {
    current().close();
  }

  protected Engine current() {
    if (engine == null) {
      throw new AssertionError("not open");
    }
    return engine;
  }

  /** Throws the engine away, as a server that dies does, and makes another. */
  protected void reopen() {
    if (engine != null) {
      engine.close();
    }
    recorder = new Recorder(this::drive);
    engine = open(recorder);
  }

  @Test
  void findsAgainWhatRuns() throws Exception {
    current().start(order(KEY, hangs()));
    recorder.awaitStart(KEY);
    recorder.awaitBytes(KEY, 1);
    reopen();
    Set<AttemptKey> unknown = current().recover(Set.of(KEY));
    if (current().mayStartAgain()) {
      unknown.forEach(key -> current().start(order(key, hangs())));
    } else {
      assertThat(unknown).isEmpty();
    }
    recorder.awaitStart(KEY);
    current().stop(KEY, StopReason.CANCEL, 1_000);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.CANCELLED);
    assertThat(Recorder.text(output(KEY), StreamKind.STDOUT)).endsWith("\n");
  }

  @Test
  void endsWhatNobodyExpects() {
    current().start(order(KEY, hangs()));
    recorder.awaitStart(KEY);
    reopen();
    assertThat(current().recover(Set.of())).isEmpty();
    recorder.await(
        () -> {
          drive();
          return isGone(KEY);
        });
  }

  /** Whether nothing of the attempt lives, as far as the place can tell. */
  protected abstract boolean isGone(AttemptKey key);

  @Test
  void stopsForATimeout() {
    current().start(order(KEY, hangs()));
    recorder.awaitStart(KEY);
    current().stop(KEY, StopReason.TIMEOUT, 1_000);
    current().stop(KEY, StopReason.TIMEOUT, 1_000);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.TIMED_OUT);
  }

  @Test
  void stopsWhatHasHardlyStarted() {
    current().start(order(KEY, hangs()));
    current().stop(KEY, StopReason.CANCEL, 0);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.CANCELLED);
  }

  @Test
  void aStopOfAnUnknownKeyIsAnEnd() {
    current().stop(KEY, StopReason.CANCEL, 1_000);
    assertThat(recorder.awaitEnd(KEY).state()).isEqualTo(AttemptState.CANCELLED);
  }
}
