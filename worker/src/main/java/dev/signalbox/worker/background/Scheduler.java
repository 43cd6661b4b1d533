package dev.signalbox.worker.background;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A scheduled executor that reports what a {@link Runnable} throws as {@link Uncaught}, and keeps a
 * periodic task running. The JDK's executor stores the failure in a future, and cancels the task.
 */
public final class Scheduler extends ScheduledThreadPoolExecutor {
  public Scheduler(String name) {
    super(1, Thread.ofPlatform().daemon().name(name).factory());
  }

  public Scheduler(String prefix, int threads) {
    super(threads, Thread.ofPlatform().daemon().name(prefix, 1).factory());
  }

  /** The superclass implements {@link #execute} with this method, so that needs no override. */
  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return super.schedule(reporting(task), delay, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long first, long period, TimeUnit unit) {
    return super.scheduleAtFixedRate(reporting(task), first, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long first, long delay, TimeUnit unit) {
    return super.scheduleWithFixedDelay(reporting(task), first, delay, unit);
  }

  private Runnable reporting(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        // The interrupt of a shutdown can make a task throw any exception.
        if (e instanceof Error || !isShutdown()) {
          Uncaught.report(e);
        }
      }
    };
  }
}
