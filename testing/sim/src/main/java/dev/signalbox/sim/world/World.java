package dev.signalbox.sim.world;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The simulation's clock, event queue and random source, with a hash of all traced events. */
public final class World {
  private static final long START_MS = 1_700_000_000_000L;
  private static final long NS_PER_MS = 1_000_000;

  private record ScheduledEvent(long atNs, long order, Runnable what)
      implements Comparable<ScheduledEvent> {
    @Override
    public int compareTo(ScheduledEvent other) {
      int byTime = Long.compare(atNs, other.atNs);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final Random random;
  private final PriorityQueue<ScheduledEvent> queue = new PriorityQueue<>();
  private final List<String> trace = new ArrayList<>();
  private final Set<String> cases = new TreeSet<>();
  private final boolean tracing;
  private long nowNs = 1;
  private long wallOffsetMs;
  private long order;
  private long happened;
  private long hash = 0xcbf29ce484222325L;
  private boolean faults = true;

  public World(long seed, boolean tracing) {
    // Mix the bits, or consecutive seeds would give similar first numbers.
    long mixed = (seed + 1) * 0x9e3779b97f4a7c15L;
    random = new Random(mixed ^ (mixed >>> 29));
    this.tracing = tracing;
  }

  // ---- time ----------------------------------------------------------------------------------

  public long nanos() {
    return nowNs;
  }

  /** Returns the simulated time in epoch milliseconds, unaffected by wall clock steps. */
  public long trueMs() {
    return START_MS + nowNs / NS_PER_MS;
  }

  public InstantSource wall() {
    return () -> Instant.ofEpochMilli(trueMs() + wallOffsetMs);
  }

  public void stepWall(long ms) {
    wallOffsetMs += ms;
  }

  public void after(long ms, Runnable what) {
    // Add jitter, so that events do not all coincide.
    long jitterNs = random.nextInt((int) NS_PER_MS);
    queue.add(new ScheduledEvent(nowNs + ms * NS_PER_MS + jitterNs, order++, what));
  }

  /** Repeats an event for ever, with a new pause each time. */
  public void every(LongSupplier pauseMs, Runnable what) {
    after(
        pauseMs.getAsLong(),
        () -> {
          what.run();
          every(pauseMs, what);
        });
  }

  /** Schedules an event. Events with equal times run in insertion order. */
  public void at(long ns, Runnable what) {
    queue.add(new ScheduledEvent(Math.max(ns, nowNs), order++, what));
  }

  /**
   * Returns the next event's time on the {@link #trueMs} clock, or {@link Long#MAX_VALUE} if there
   * is none.
   */
  public long nextMs() {
    ScheduledEvent next = queue.peek();
    return next == null ? Long.MAX_VALUE : START_MS + next.atNs / NS_PER_MS;
  }

  public void advanceTo(long trueMs) {
    nowNs = Math.max(nowNs, (trueMs - START_MS) * NS_PER_MS);
  }

  /** Runs the next event. */
  public void step() {
    ScheduledEvent next = queue.remove();
    nowNs = Math.max(nowNs, next.atNs);
    happened++;
    next.what.run();
  }

  public long happened() {
    return happened;
  }

  // ---- randomness ----

  public boolean faultsOn() {
    return faults;
  }

  public void faultsOff() {
    faults = false;
    wallOffsetMs = 0;
  }

  /** Returns true with the given probability, but only while faults are enabled. */
  public boolean fault(double probability) {
    return faults && random.nextDouble() < probability;
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns a random number from 0 to {@code bound - 1}. */
  public int below(int bound) {
    return random.nextInt(bound);
  }

  public double fraction() {
    return random.nextDouble();
  }

  /** Returns the text with the given probability, and otherwise an empty string. */
  public String maybe(double probability, String text) {
    return chance(probability) ? text : "";
  }

  public <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  // ---- trace ---------------------------------------------------------------------------------

  /**
   * Records an event. The details must hash equally in every JVM: numbers, strings or records of
   * those.
   */
  public void trace(String what, Object... details) {
    long h = (hash ^ nowNs) * 0x100000001b3L ^ what.hashCode();
    for (Object detail : details) {
      h = h * 0x100000001b3L ^ detail.hashCode();
    }
    hash = h;
    if (tracing) {
      StringBuilder line = new StringBuilder().append(nowNs / NS_PER_MS).append(' ').append(what);
      for (Object detail : details) {
        line.append(' ').append(detail);
      }
      trace.add(line.toString());
    }
  }

  /** Adds the fields of a record to the last line of the trace, but not to the hash. */
  public void explain(Object detail) {
    if (tracing) {
      trace.add(trace.removeLast() + detail.toString().replaceFirst("^\\w+", ""));
    }
  }

  public long traceHash() {
    return hash;
  }

  /** Returns the trace; empty unless tracing is enabled. */
  public List<String> lines() {
    return trace;
  }

  /** Records that a situation has occurred, so that tests can verify coverage. */
  public void note(String situation) {
    cases.add(situation);
  }

  public void note(String situation, boolean occurred) {
    if (occurred) {
      note(situation);
    }
  }

  public Set<String> cases() {
    return cases;
  }
}
