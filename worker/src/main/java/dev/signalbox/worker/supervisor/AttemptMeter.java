package dev.signalbox.worker.supervisor;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.worker.posix.Cgroup;
import dev.signalbox.worker.posix.ProcessKiller.Family;
import dev.signalbox.worker.posix.ProcessMeter;
import dev.signalbox.worker.posix.ProcessMeter.Sample;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures one attempt and detects exceeded limits. Confined to the event loop thread. */
final class AttemptMeter {
  final Family family;
  final long startedNs = System.nanoTime();
  final @Nullable Cgroup cgroup;

  /** When the attempt's processes are sampled next. */
  long dueNs = startedNs;

  private final ProcessMeter processes;
  private final Resources limits;

  /** Whether the process served earlier attempts, whose CPU time and peak memory don't count. */
  private final boolean reused;

  private final long earlierCpuMs;
  private long peakBytes;
  private long runnerCpuMs;
  private boolean cgroupLostLimits;
  private String violation = "";

  AttemptMeter(
      ProcessMeter processes,
      Family family,
      Resources limits,
      @Nullable Cgroup cgroup,
      boolean reused) {
    this.processes = processes;
    this.family = family;
    this.limits = limits;
    this.cgroup = cgroup;
    this.reused = reused;
    earlierCpuMs = reused ? processes.cpuMs(family.leader) : 0;
  }

  /** Whether the limits must be enforced by sampling, because no cgroup enforces them. */
  boolean needsSamples() {
    return (cgroup == null || cgroupLostLimits) && !limits.isEmpty();
  }

  boolean hasViolation() {
    return !violation.isEmpty();
  }

  /** Samples the given processes: all of the attempt's, or only its main process. */
  void sample(List<Integer> pids) {
    List<Sample> samples = pids.stream().map(processes::sample).toList();
    long heldBytes = 0;
    long threads = 0;
    for (Sample each : samples) {
      peakBytes = Math.max(peakBytes, reused ? each.resident() : each.peak());
      heldBytes += each.anonymous();
      threads += each.threads();
    }
    long limitBytes = needsSamples() ? limits.get(Resources.MEMORY) : 0;
    if (samples.size() > 1
        && (heldBytes > peakBytes || (limitBytes > 0 && heldBytes > limitBytes))) {
      // The sum counts shared pages once for each process. The slower PSS counts them only once.
      heldBytes = samples.stream().mapToLong(processes::proportionalBytes).sum();
    }
    peakBytes = Math.max(peakBytes, heldBytes);
    if (limitBytes > 0 && heldBytes > limitBytes) {
      violation = overMemoryLimit();
    } else if (needsSamples() && threads > limits.get(Resources.PROCESSES)) {
      violation = overProcessLimit();
    }
  }

  /** Detects OOM kills and failed forks, which hit one process and so need not fail the task. */
  void checkCgroup() {
    if (cgroup == null || hasViolation()) {
      return;
    }
    cgroupLostLimits = cgroup.hasLostLimits(processes.table());
    if (cgroup.hadOomKill(processes.table())) {
      boolean own = cgroup.hasReached(limits.get(Resources.MEMORY));
      peakBytes = own ? limits.get(Resources.MEMORY) : peakBytes;
      violation =
          own
              ? overMemoryLimit()
              : ErrorCode.EXEC_OUT_OF_MEMORY.message(
                  "out of memory: the machine ran out of memory, and the kernel killed the task;"
                      + " give the tasks on this worker resources.memory");
    } else if (cgroup.hadRejectedFork(processes.table())) {
      violation = overProcessLimit();
    }
  }

  void filledContainer(long heldBytes, long limitBytes) {
    peakBytes = Math.max(peakBytes, heldBytes);
    violation =
        ErrorCode.EXEC_OUT_OF_MEMORY.message(
            "out of memory: its worker's container was about to exceed %s, and this was its largest task; give its tasks resources.memory, or the container more memory"
                .formatted(ByteSizes.text(limitBytes)));
  }

  private String overMemoryLimit() {
    return ErrorCode.EXEC_OUT_OF_MEMORY.message(
        "out of memory: the task exceeded its limit of "
            + ByteSizes.text(limits.get(Resources.MEMORY))
            + "; raise resources.memory");
  }

  private String overProcessLimit() {
    return ErrorCode.EXEC_PROCESS_LIMIT.message(
        "the task exceeded its limit of "
            + limits.get(Resources.PROCESSES)
            + " processes and threads; start fewer, or raise resources.processes");
  }

  /** Takes the final sample of a reusable process, which stays alive for another attempt. */
  void runnerAnswered() {
    sample(List.of(family.leader));
    runnerCpuMs = processes.cpuMs(family.leader);
  }

  /**
   * Adds the usage to the outcome. An exceeded limit fails the attempt, unless it was stopped.
   *
   * @param inheritedBytes the supervisor's peak memory. Spawned processes inherit it, so a reported
   *     peak up to this value is meaningless.
   */
  Outcome applyTo(Outcome outcome, long inheritedBytes) {
    long collectedBytes = reused ? 0 : family.collected.peakMemoryBytes();
    long bytes = Math.max(peakBytes, collectedBytes > inheritedBytes ? collectedBytes : 0);
    long chargedBytes =
        cgroup == null || cgroupLostLimits ? 0 : cgroup.peakBytes(processes.table());
    if (chargedBytes > 0) {
      // Both peaks overestimate: the cgroup's has the page cache, and the RSS shared libraries.
      bytes = Math.min(chargedBytes, Math.max(bytes, Math.min(inheritedBytes, collectedBytes)));
    }
    long cpuMs = Math.max(0, Math.max(runnerCpuMs, family.collected.cpuMs()) - earlierCpuMs);
    boolean fails =
        hasViolation()
            && (outcome.state() == AttemptState.SUCCEEDED
                || outcome.state() == AttemptState.FAILED);
    boolean outOfMemory = fails && ErrorCode.EXEC_OUT_OF_MEMORY.isCodeOf(violation);
    return (fails ? Outcome.failed(violation) : outcome)
        .withUsage(new Usage(bytes, cpuMs, outOfMemory));
  }
}
