package dev.signalbox.worker.supervisor;

import dev.signalbox.worker.posix.Cgroups;
import dev.signalbox.worker.posix.Libc;
import java.lang.foreign.Arena;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A thread pool for blocking calls (spawn and fsync), whose results run on the event loop. Its
 * threads never exit: a process's parent is the spawning thread, which is how the loop
 * distinguishes its own children from orphans.
 */
final class BlockingThreads {
  /** Each thread's own native helpers. */
  record Tools(Libc libc, Spawner spawner) {}

  private final BlockingQueue<Function<Tools, Runnable>> work = new LinkedBlockingQueue<>();
  private final ConcurrentLinkedQueue<Runnable> done = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final MarkLock markLock = new MarkLock();
  private final Runnable wake;
  private @Nullable Cgroups cgroups;

  /** Starts the threads. {@code wake} wakes the event loop, and must be thread-safe. */
  BlockingThreads(int count, int devNull, Runnable wake) {
    this.wake = wake;
    for (int i = 0; i < count; i++) {
      Thread.ofPlatform().daemon().name("blocking-" + i).start(() -> run(devNull));
    }
  }

  /** Submits a blocking task, which returns a callback to run on the event loop. */
  void submit(Function<Tools, Runnable> task) {
    work.add(task);
  }

  /** Runs the callbacks of finished tasks. Called on the event loop thread. */
  void collect() {
    woken.set(false);
    for (Runnable next = done.poll(); next != null; next = done.poll()) {
      next.run();
    }
  }

  /** Detects the cgroups lazily, when the first attempt with limits starts. */
  private synchronized Cgroups cgroups() {
    if (cgroups == null) {
      cgroups = Cgroups.find();
    }
    return cgroups;
  }

  private void run(int devNull) {
    Arena arena = Arena.global();
    Tools tools = new Tools(new Libc(arena), new Spawner(arena, devNull, markLock, this::cgroups));
    try {
      while (true) {
        done.add(work.take().apply(tools));
        if (woken.compareAndSet(false, true)) {
          wake.run();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
