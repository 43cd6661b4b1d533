package dev.signalbox.core.queue;

/** A queue: at most {@code concurrency} of its runs are RUNNING, the others wait in order. */
public final class RunQueue {
  private final String name;
  private volatile int concurrency;
  private boolean own;
  private int running;
  private int waiting;

  public RunQueue(String name, int concurrency) {
    this.name = name;
    this.concurrency = concurrency;
  }

  public String name() {
    return name;
  }

  public int concurrency() {
    return concurrency;
  }

  /** Whether a user has set this queue, which overrides the servers' configuration files. */
  public boolean own() {
    return own;
  }

  public int running() {
    return running;
  }

  /** How many of its runs are QUEUED. */
  public int waiting() {
    return waiting;
  }

  public QueueCounts counts() {
    return new QueueCounts(name, concurrency, running, waiting);
  }

  public int free() {
    return Math.max(0, concurrency - running);
  }

  void configure(int value, boolean byCommand) {
    concurrency = value;
    own = byCommand;
  }

  void running(int change) {
    running += change;
  }

  void waiting(int change) {
    waiting += change;
  }
}
