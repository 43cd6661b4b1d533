package dev.signalbox.worker.engine.process;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.supervisor.SupervisorDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;

/**
 * Tracks which attempts may have started before a reboot, or before the data directory was copied.
 * The supervisor's unsynced journal may lack them. The first server start afterwards records the
 * highest fencing token of its attempts, and all up to that token are in doubt.
 */
public final class Incarnation {
  private final Path file;
  private final String name;
  private final boolean begins;
  private long lastFence;

  public Incarnation(Path worker) throws IOException {
    file = worker.resolve("incarnation");
    name = SupervisorDirectory.incarnation(worker);
    List<String> record = Files.exists(file) ? Files.readAllLines(file) : List.of(name, "0");
    begins = record.size() < 2 || !record.getFirst().equals(name);
    lastFence = begins ? 0 : Long.parseLong(record.get(1));
  }

  /** Records the attempts assigned to this worker. Call it before starting any new attempt. */
  public void expect(Set<AttemptKey> expected) throws IOException {
    if (begins) {
      expected.forEach(key -> lastFence = Math.max(lastFence, key.fence()));
    }
    if (begins || !Files.exists(file)) {
      Path next = file.resolveSibling("incarnation.next");
      Files.writeString(next, name + "\n" + lastFence + "\n");
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Whether the attempt may have run although no supervisor has a record of it. */
  public boolean mayHaveHad(AttemptKey key) {
    return key.fence() <= lastFence;
  }
}
