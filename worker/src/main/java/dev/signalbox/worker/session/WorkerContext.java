package dev.signalbox.worker.session;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;

/**
 * What a worker needs from outside.
 *
 * @param files where outputs go
 * @param orders runs what may wait for an engine, one after the other, in order
 * @param later runs something after a while
 * @param copies makes a copy of an output that has ended
 * @param random 0 to 1, for the jitter of retries
 * @param opening opens the secrets of an attempt
 * @param compiling makes the files of an attempt
 */
public record WorkerContext(
    OutputFiles files,
    Executor orders,
    Later later,
    DoubleSupplier random,
    Copies copies,
    UnaryOperator<TaskSecrets> opening,
    Compiling compiling) {

  /** Makes of a job's assets what a task finds. That may take a second. */
  @FunctionalInterface
  public interface Compiling {
    /** Of jobs without assets. */
    Compiling NOTHING = (run, task) -> CompletableFuture.completedStage(TaskFiles.NONE);

    CompletionStage<TaskFiles> files(Run run, int task);
  }

  /** Makes outputs outlive their machine. */
  @FunctionalInterface
  public interface Copies {
    /** Completes, however it went, before the attempt's end is reported. */
    CompletionStage<Void> copied(AttemptKey key, long bytes);

    /** The output has grown to so many bytes. Must not block. */
    default void grown(AttemptKey key, long bytes) {}
  }

  /** Names the file of the output of an attempt of a task; its directory is made. */
  @FunctionalInterface
  public interface OutputFiles {
    Path file(AttemptKey key, int task) throws IOException;
  }

  /** A timer. */
  @FunctionalInterface
  public interface Later {
    void run(Runnable what, long delayMs);
  }
}
