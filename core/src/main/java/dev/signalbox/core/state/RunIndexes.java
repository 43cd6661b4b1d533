package dev.signalbox.core.state;

import dev.signalbox.core.queue.Lines;
import dev.signalbox.core.run.Run;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps the lines and the timers in step with the live runs. A run is delisted before each change,
 * and enlisted after it.
 */
final class RunIndexes {
  private final TreeSet<Timer> timers = new TreeSet<>();
  private final Lines lines;
  private final Predicate<Run> held;

  /** A held run has its timers, but is in no line. */
  RunIndexes(Lines lines, Predicate<Run> held) {
    this.lines = lines;
    this.held = held;
  }

  NavigableSet<Timer> timers() {
    return Collections.unmodifiableNavigableSet(timers);
  }

  void enlist(Run run) {
    if (!held.test(run)) {
      lines.enlist(run);
    }
    Timer.of(run, timers::add);
  }

  void delist(Run run) {
    if (!held.test(run)) {
      lines.delist(run);
    }
    Timer.of(run, timers::remove);
  }

  void enlist(Run run, int task) {
    lines.enlist(run, task);
    Timer.of(run, task).ifPresent(timers::add);
  }

  void delist(Run run, int task) {
    lines.delist(run, task);
    Timer.of(run, task).ifPresent(timers::remove);
  }
}
