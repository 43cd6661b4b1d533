package dev.signalbox.e2e;

import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.ServerInfo;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Random;

/**
 * A series of faults that depends only on its seed. The first round has each kind once, alone.
 * Later, some faults hit two servers at once, which can cost the quorum. Disks are replaced only in
 * a healthy cluster, because the loss of two is not survivable.
 */
final class ChaosFaults {
  enum Kind {
    KILL,
    POWER_CUT,
    PAUSE,
    PARTITION,
    ONE_WAY_PARTITION,
    FULL_DISK,
    REPLACEMENT
  }

  /** Shorter than the lease, so tasks survive. */
  private static final int SHORT_MS = 1_000;

  /** Longer than the lease, its margin and an election, so tasks start again elsewhere. */
  private static final int LONG_MS = 7_000;

  /** Ends a fault. */
  private interface Repair {
    void run() throws Exception;
  }

  private final Machines machines;
  private final ChaosWitness witness;
  private final ChaosReport report;
  private final Random random;
  private final List<Kind> round = new ArrayList<>();
  private int done;

  ChaosFaults(Machines machines, ChaosWitness witness, ChaosReport report, long seed) {
    this.machines = machines;
    this.witness = witness;
    this.report = report;
    this.random = new Random(seed);
  }

  boolean hasDoneEveryKind() {
    return done >= Kind.values().length;
  }

  /** Injects the next fault, repairs it, and waits until the cluster is healthy. */
  void next() throws Exception {
    if (round.isEmpty()) {
      round.addAll(List.of(Kind.values()));
      Collections.shuffle(round, random);
    }
    Kind kind = round.removeFirst();
    // Half of the faults hit the leader.
    int first = machines.leaderIndex() + Math.max(0, random.nextInt(4) - 1);
    int durationMs = (random.nextInt(4) == 0 ? SHORT_MS : LONG_MS) + random.nextInt(1_000);
    witness.awaitTaskOn(server(first));
    List<Repair> repairs = new ArrayList<>(List.of(inject(kind, first)));
    Kind second = Kind.values()[random.nextInt(Kind.values().length)];
    if (hasDoneEveryKind()
        && random.nextBoolean()
        && kind != Kind.REPLACEMENT
        && second != Kind.REPLACEMENT) {
      repairs.add(inject(second, first + 1 + random.nextInt(2)));
    }
    Thread.sleep(durationMs);
    for (Repair repair : repairs.reversed()) {
      repair.run();
    }
    report.progress("repaired");
    awaitHealthy();
    done++;
  }

  private Repair inject(Kind kind, int index) throws Exception {
    Machine victim = server(index);
    report.progress(kind + " " + victim);
    report.add("faults " + kind);
    return switch (kind) {
      case KILL -> {
        victim.kill();
        yield victim::restart;
      }
      case POWER_CUT -> {
        victim.powerOff();
        yield () -> powerOn(victim);
      }
      case PAUSE -> {
        victim.signal("STOP");
        yield () -> victim.signal("CONT");
      }
      case PARTITION -> {
        machines.isolate(victim);
        yield machines::heal;
      }
      case ONE_WAY_PARTITION -> partitionOneWay(index);
      case FULL_DISK -> {
        victim.fillDisk();
        yield victim::freeDisk;
      }
      case REPLACEMENT -> replace(index);
    };
  }

  /** Drops the packets to or from a server, on one of its links or on both. */
  private Repair partitionOneWay(int index) throws Exception {
    boolean outgoing = random.nextBoolean();
    for (int i = 1 + random.nextInt(2); i > 0; i--) {
      Machine from = server(outgoing ? index : index + i);
      Machine to = server(outgoing ? index + i : index);
      if (from.isOn()) {
        report.progress("  dropping packets from " + from + " to " + to);
        from.dropPacketsTo(to);
      }
    }
    return machines::heal;
  }

  /** A clean stop writes a snapshot and purges the log, so the new server needs a snapshot. */
  private Repair replace(int index) throws Exception {
    for (Machine other : List.of(server(index + 1), server(index + 2))) {
      other.stop();
      other.restart();
      report.add("clean restarts");
      awaitHealthy();
    }
    server(index).replace();
    return server(index)::restart;
  }

  /** Cuts the power of all servers at once. Each recovers from its snapshot and log. */
  void cutAllPower() throws Exception {
    report.progress("POWER_CUT of all");
    for (Machine server : machines.servers()) {
      server.powerOff();
    }
    for (Machine server : machines.servers()) {
      powerOn(server);
    }
    awaitHealthy();
  }

  private static void powerOn(Machine machine) throws Exception {
    machine.boot();
    machine.restart();
  }

  /** Also fails if a server has exited by itself. */
  private void awaitHealthy() throws Exception {
    for (Machine server : machines.servers()) {
      server.awaitReady();
    }
    // A new server needs time in proportion to the history, so only a standstill is a failure.
    long missing = Long.MAX_VALUE;
    while (!machines.isHealthy()) {
      long before = missing;
      Await.until(
          "the cluster is healthy again", () -> machines.isHealthy() || missingRuns() < before);
      missing = Math.min(before - 1, missingRuns());
    }
  }

  /** How many finished runs the server with the fewest has yet to fetch, roughly. */
  private long missingRuns() {
    try {
      LongSummaryStatistics counts =
          machines.servers().stream()
              .map(server -> server.api().getServerInfo(GetServerInfoRequest.getDefaultInstance()))
              .mapToLong(ServerInfo::getFinishedRuns)
              .summaryStatistics();
      return counts.getMax() - counts.getMin();
    } catch (StatusRuntimeException e) {
      return Long.MAX_VALUE;
    }
  }

  private Machine server(int index) {
    return machines.servers().get(index % machines.servers().size());
  }
}
