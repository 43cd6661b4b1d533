package dev.signalbox.sim.check;

import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.server.store.output.OutputSource.Located;
import dev.signalbox.server.store.output.OutputStore;
import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import dev.signalbox.worker.engine.fake.FakeEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Tracks the output that attempts wrote, in real files that the real output store reads. */
public final class SimOutputs {
  private static final int PAGE_BYTES = 1 << 20;

  /** For each output file, the end offsets of the records written to it. */
  private final Map<Path, TreeSet<Long>> written = new HashMap<>();

  public long append(Path output, Frame frame) {
    long length = FakeEngine.appendToFile(output, frame);
    written.computeIfAbsent(output, path -> new TreeSet<>()).add(length);
    return length;
  }

  /** Simulates a power loss by truncating the unsynced file at a random length. */
  public void tear(Path output, World world) {
    TreeSet<Long> ends = written.get(output);
    if (ends != null && !ends.isEmpty()) {
      long length = world.below(ends.last().intValue() + 1);
      try (FileChannel channel = FileChannel.open(output, StandardOpenOption.WRITE)) {
        channel.truncate(length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      ends.tailSet(length, false).clear();
    }
  }

  /** Checks that reading a run's output returns exactly what was written. */
  public void check(OutputStore store, Run run) {
    for (int task = 0; task < run.tasks().size(); task++) {
      for (Attempt attempt : run.task(task).attempts()) {
        check(store, run, task, attempt.number());
      }
    }
  }

  private void check(OutputStore store, Run run, int task, int attempt) {
    long read = 0;
    List<Located> page = store.read(run.id(), task, attempt, 0, PAGE_BYTES);
    while (!page.isEmpty()) {
      Violation.unless(
          page.stream().noneMatch(each -> each.frame() instanceof Frame.Notice),
          "output: %s has a damaged output",
          run.id());
      read = page.getLast().next();
      page = store.read(run.id(), task, attempt, read, PAGE_BYTES);
    }
    long whole = whole(store, run, task, attempt);
    Violation.unless(
        read == whole, "output: %s has %s bytes of output, not %s", run.id(), read, whole);
  }

  private long whole(OutputStore store, Run run, int task, int attempt) {
    try {
      TreeSet<Long> ends = written.get(store.file(run.id(), task, attempt));
      return ends == null || ends.isEmpty() ? 0 : ends.last();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
