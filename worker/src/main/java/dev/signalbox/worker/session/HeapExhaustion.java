package dev.signalbox.worker.session;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.worker.session.WorkerPort.Held;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes runtimes that size their heap from the task's memory limit, and fail before the kernel
 * has to act. They exit like after any other error, so only their message shows the cause.
 *
 * @param limitBytes the task's {@code resources.memory}; 0 turns the check off
 * @param output the attempt's output file
 */
record HeapExhaustion(long limitBytes, @Nullable Path output) {
  static final HeapExhaustion NONE = new HeapExhaustion(0, null);

  /** Enough for the stack trace that follows the message. */
  private static final int TAIL_BYTES = 16 * 1024;

  private record Platform(String name, String message, String advice) {}

  private static final List<Platform> RUNTIMES =
      List.of(
          new Platform("Node.js", "JavaScript heap out of memory", ", or --max-old-space-size"),
          new Platform("Java", "OutOfMemoryError: Java heap space", ", or -XX:MaxRAMPercentage"),
          new Platform("Java", "OutOfMemoryError: GC overhead", ", or -XX:MaxRAMPercentage"),
          new Platform("DuckDB", "Out of Memory Error", ""));

  static HeapExhaustion of(Held attempt, TaskSpec task, WorkerContext.OutputFiles files) {
    long limitBytes = TaskResources.of(attempt.run(), attempt.task()).get(Resources.MEMORY);
    try {
      return limitBytes == 0 || !(task.action() instanceof Action.Program)
          ? NONE
          : new HeapExhaustion(limitBytes, files.file(attempt.key(), attempt.task()));
    } catch (IOException e) {
      return new HeapExhaustion(limitBytes, null);
    }
  }

  /** Marks a failure as out of memory, so that {@code memory-max} applies. */
  Outcome markIn(Outcome outcome) {
    Usage usage = outcome.usage();
    if (limitBytes == 0 || outcome.state() != AttemptState.FAILED || usage.outOfMemory()) {
      return outcome;
    }
    String text = outcome.message() + tail();
    return RUNTIMES.stream()
        .filter(runtime -> text.contains(runtime.message()))
        .findFirst()
        .map(
            runtime ->
                outcome
                    .withNote(
                        "out of memory: %s gets a part of resources.memory, which is %s; raise that%s"
                            .formatted(
                                runtime.name(), ByteSizes.text(limitBytes), runtime.advice()))
                    .withUsage(new Usage(usage.peakMemoryBytes(), usage.cpuMs(), true)))
        .orElse(outcome);
  }

  /** The end of the output. Its frames have the log's text as it was written. */
  private String tail() {
    if (output == null) {
      return "";
    }
    try (InputStream in = Files.newInputStream(output)) {
      in.skipNBytes(Math.max(0, Files.size(output) - TAIL_BYTES));
      return new String(in.readNBytes(TAIL_BYTES), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // An attempt without output has no file.
      return "";
    }
  }
}
