package dev.signalbox.worker.posix;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Makes the kernel kill tasks before servers when the machine runs out of memory. A task inherits
 * the score from its parent, which raises its own while it starts one; a later change would miss
 * the task's first children.
 */
public final class OomScore {
  /** The oom_score_adj of tasks, which counts like using an extra half of the machine's memory. */
  public static final int OF_TASKS = 500;

  private static final String FILE = "/proc/self/oom_score_adj";

  private final Libc libc;
  private final int fd;
  private final MemorySegment own;
  private final MemorySegment ofTasks;

  /** Must be created before any task starts. */
  public OomScore(Arena arena) {
    libc = new Libc(arena);
    fd = libc.open(FILE, Libc.O_WRONLY | Libc.O_CLOEXEC, 0);
    String now = new ProcessTable(arena).text(FILE).strip();
    int score = now.isEmpty() ? 0 : Integer.parseInt(now);
    own = arena.allocateFrom(Integer.toString(score));
    // Relative to our own score, because the kubelet may have given the container a high one.
    ofTasks =
        arena.allocateFrom(Integer.toString(Math.clamp((long) score + OF_TASKS, OF_TASKS, 1_000)));
  }

  public void raise() {
    write(ofTasks);
  }

  public void restore() {
    write(own);
  }

  /** Sets oom_score_adj. Errors are ignored, because tasks can run with the unchanged score. */
  private void write(MemorySegment text) {
    libc.pwrite(fd, text, text.byteSize() - 1, 0);
  }
}
