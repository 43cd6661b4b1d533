package dev.signalbox.sim;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.fake.FakeEngine;
import dev.signalbox.worker.engine.fake.FakeProcesses;
import dev.signalbox.worker.engine.process.Incarnation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Where attempts run: the fake place, which outlives the node as the keeper does, and the truth
 * about it. What it tells reaches the node late, sometimes twice, and not at all once that life of
 * the node is over.
 */
final class SimProcesses {
  private final World world;
  private final Checker checker;
  private final Bug bug;
  private final FakeProcesses place;
  private final SimOutputs outputs;
  private final Path directory;
  private final SimClock clock;
  private final Map<AttemptKey, Path> files = new LinkedHashMap<>();
  private final Map<AttemptKey, Outcome> outcomes = new HashMap<>();
  private final Map<AttemptKey, Map<String, String>> values = new HashMap<>();

  /** Orders that came when the lease was over: the keeper stays with its no. */
  private final Set<AttemptKey> refused = new HashSet<>();

  private final Set<AttemptKey> started = new HashSet<>();
  private final Set<AttemptKey> succeeded = new HashSet<>();
  private final Set<AttemptKey> maybeLiving = new LinkedHashSet<>();
  private final Set<AttemptKey> remembered = new HashSet<>();

  private @Nullable Engine newest;

  /** Until when attempts may go on, by this machine's clock. */
  private long leaseEndNs = Long.MAX_VALUE;

  /** Whether no server has been here since the machine was started anew. */
  private boolean rebooted;

  /**
   * What may have run before the last reboot, for all that anybody can know; null if there was
   * none.
   */
  private @Nullable Set<AttemptKey> beforeReboot;

  /**
   * @param directory a worker's own, as on a disk
   */
  SimProcesses(World world, Checker checker, Bug bug, Path directory, SimClock clock) {
    this.world = world;
    this.checker = checker;
    this.bug = bug;
    this.directory = directory;
    this.clock = clock;
    outputs = checker.outputs();
    place = new FakeProcesses(outputs::append, world.trueMs());
  }

  FakeProcesses place() {
    return place;
  }

  boolean lives(AttemptKey key) {
    return place.lives(key);
  }

  /** How it truly ended; empty if it has not, or never was here. */
  Optional<Outcome> outcome(AttemptKey key) {
    return Optional.ofNullable(outcomes.get(key));
  }

  /** Whether it did, also if the keeper has forgotten it in a power cut. */
  boolean succeeded(AttemptKey key) {
    return succeeded.contains(key);
  }

  /** All that is alive. */
  List<AttemptKey> living() {
    maybeLiving.removeIf(key -> !place.lives(key));
    return List.copyOf(maybeLiving);
  }

  /** The keeper is gone, and everything it kept. */
  void loseAll() {
    world.trace("keeper lost");
    place.loseAll();
    refused.clear();
  }

  /**
   * The machine is started anew: nothing lives, and of what was not synced (outputs, the journal of
   * what was handed over) a part may be gone. The node must be down.
   */
  void reboot() {
    world.trace("reboot");
    files.forEach(
        (key, file) -> {
          if (place.lives(key)) {
            outputs.tear(file, world);
          }
        });
    place.loseAll();
    refused.clear();
    Set<AttemptKey> journal = new LinkedHashSet<>(remembered);
    journal.removeIf(key -> world.chance(0.3));
    for (AttemptKey key : List.copyOf(remembered)) {
      if (!journal.contains(key)) {
        remembered.remove(key);
        outcomes.remove(key);
      }
    }
    // What was stopped before it had started is in no journal: nobody knows of it any more.
    outcomes.keySet().retainAll(remembered);
    if (newest != null) {
      newest.recover(journal);
    }
    rebooted = true;
    anotherIncarnation();
  }

  private void anotherIncarnation() {
    Path file = directory.resolve("incarnation");
    try {
      if (Files.exists(file)) {
        Files.writeString(file, "another " + Files.readString(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean leaseOver() {
    return leaseEndNs != Long.MAX_VALUE && clock.nanos() >= leaseEndNs;
  }

  /** As the keeper does, whether a server is there or not. */
  private void endIfOver() {
    if (leaseOver() && !living().isEmpty()) {
      world.trace("lease over", living().size());
      place.advance(world.trueMs());
      place.loseAll();
    }
  }

  /** The executor of one life of the node, which runs what it is told while it can. */
  Engine open(AttemptListener listener, Consumer<Runnable> life) {
    Told told = new Told(listener, life);
    FakeEngine executor = new FakeEngine(place, told);
    newest = executor;
    if (bug == Bug.REBOOT_REMEMBERED && beforeReboot != null) {
      anotherIncarnation();
    }
    return new Watched(executor, told);
  }

  private void starting(AttemptKey key, Path output) {
    files.put(key, output);
    if (remembered.add(key)) {
      Violation.unless(started.add(key), "I3", key, " is started a second time");
      checker.starting(key, living());
      maybeLiving.add(key);
      world.trace("start", key);
    }
  }

  /** Sees every order before the fake executor does. */
  private final class Watched implements Engine {
    private final Engine executor;
    private final Told told;

    Watched(Engine executor, Told told) {
      this.executor = executor;
      this.told = told;
    }

    @Override
    public void start(AttemptOrder order) {
      place.advance(world.trueMs());
      if (leaseOver()) {
        refused.add(order.key());
      }
      if (refused.contains(order.key())) {
        told.refused(order.key());
        return;
      }
      starting(order.key(), order.output());
      values.putIfAbsent(order.key(), FlowJobs.outputs(order.task()));
      executor.start(order);
    }

    @Override
    public Set<AttemptKey> recover(Set<AttemptKey> expected) {
      place.advance(world.trueMs());
      for (AttemptKey key : living()) {
        Violation.unless(expected.contains(key), "I3", key, " lives, and nobody knows");
      }
      remembered.retainAll(expected);
      if (rebooted) {
        rebooted = false;
        beforeReboot = Set.copyOf(expected);
      }
      return neverHad(expected, executor.recover(expected));
    }

    /** As the product's keepers do: what may have run before a reboot is lost. */
    private Set<AttemptKey> neverHad(Set<AttemptKey> expected, Set<AttemptKey> unheard) {
      Set<AttemptKey> never = new LinkedHashSet<>(unheard);
      try {
        Incarnation incarnation = new Incarnation(directory);
        incarnation.expect(expected);
        never.removeIf(incarnation::mayHaveHad);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      for (AttemptKey key : unheard) {
        if (!never.contains(key)) {
          Violation.unless(
              beforeReboot != null && beforeReboot.contains(key),
              "I1",
              key,
              " never started, and is given up as lost");
          told.lost(key);
        }
      }
      return never;
    }

    @Override
    public void stop(AttemptKey key, StopReason reason, long graceMs) {
      place.advance(world.trueMs());
      world.trace("stop", key);
      executor.stop(key, reason, graceMs);
    }

    @Override
    public void renew(long endNs) {
      leaseEndNs = endNs;
      if (endNs != Long.MAX_VALUE) {
        // To end a process takes its time.
        long endedNs = clock.worldNs(endNs) + 1_000_000L * world.below(500);
        world.at(endedNs, SimProcesses.this::endIfOver);
      }
    }

    @Override
    public void forget(AttemptKey key) {
      Violation.unless(!place.lives(key), "I3", key, " is forgotten while it lives");
      remembered.remove(key);
      refused.remove(key);
      executor.forget(key);
    }

    @Override
    public void close() {
      executor.close();
    }
  }

  /** Notes the truth at once, and tells the node later. */
  private final class Told implements AttemptListener {
    private final AttemptListener listener;
    private final Consumer<Runnable> life;
    private final Map<AttemptKey, Long> lastNs = new HashMap<>();

    Told(AttemptListener listener, Consumer<Runnable> life) {
      this.listener = listener;
      this.life = life;
    }

    @Override
    public void started(AttemptKey key, long startedMs) {
      tell(key, () -> listener.started(key, startedMs));
    }

    @Override
    public void output(AttemptKey key, long bytes) {
      tell(key, () -> listener.output(key, bytes));
    }

    @Override
    public void ended(AttemptKey key, Outcome outcome, long outputBytes, long endedMs) {
      // Of what never started several ends may be told, and none is wrong.
      if (started.contains(key)) {
        outcomes.putIfAbsent(key, outcome);
      }
      if (outcome.state() == AttemptState.SUCCEEDED) {
        succeeded.add(key);
      }
      Outcome reported = outcome.with(values.getOrDefault(key, Map.of()));
      tell(key, () -> listener.ended(key, reported, outputBytes, endedMs));
      if (bug == Bug.FORGET_EARLY) {
        world.after(
            0,
            () -> {
              remembered.remove(key);
              if (newest != null) {
                newest.forget(key);
              }
            });
      }
    }

    /** It never starts. */
    void refused(AttemptKey key) {
      Outcome lost = Outcome.lost("ended before it started");
      tell(key, () -> listener.ended(key, lost, 0, world.trueMs()));
    }

    /** Of what a place never had it tells at once, and not when it hears of it. */
    void lost(AttemptKey key) {
      Outcome lost = Outcome.lost("the machine was started anew");
      outcomes.putIfAbsent(key, lost);
      life.accept(() -> listener.ended(key, lost, 0, world.trueMs()));
    }

    /** In order for each attempt, as the port says; sometimes again. */
    private void tell(AttemptKey key, Runnable what) {
      long delayNs = world.fault(0.1) ? 1_000_000L * world.below(700) : world.below(2_000_000);
      long atNs = Math.max(world.nanos() + delayNs, lastNs.getOrDefault(key, 0L));
      lastNs.put(key, atNs);
      Runnable ifAlive = () -> life.accept(what);
      world.at(atNs, ifAlive);
      if (world.fault(0.05)) {
        world.at(atNs, ifAlive);
      }
    }
  }
}
