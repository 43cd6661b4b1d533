package dev.signalbox.worker.posix;

/** Reads the memory and CPU use of processes from /proc. Exited processes report zero. */
public record ProcessMeter(ProcessTable table) {
  private static final long KIB = 1024;
  private static final long MS_PER_TICK = 10;

  /** The index of utime in /proc/PID/stat, counted after the name. stime, cutime, cstime follow. */
  private static final int FIRST_TIME_FIELD = 11;

  private static final int TIME_FIELDS = 4;

  /**
   * A sample of one process's memory use, in bytes.
   *
   * @param peak the highest resident size since its exec
   * @param anonymous the resident memory that is not file-backed, and so cannot be reclaimed
   */
  public record Sample(int pid, long resident, long peak, long anonymous, long threads) {}

  public Sample sample(int pid) {
    String status = table.text("/proc/" + pid + "/status");
    return new Sample(
        pid,
        KIB * KeyedNumbers.get(status, "VmRSS:"),
        KIB * KeyedNumbers.get(status, "VmHWM:"),
        KIB * (KeyedNumbers.get(status, "RssAnon:") + KeyedNumbers.get(status, "RssShmem:")),
        KeyedNumbers.get(status, "Threads:"));
  }

  /**
   * Returns the anonymous memory with shared pages divided among their processes (PSS). This is
   * slow. For another user's process it is unreadable, so the sample's value is returned.
   */
  public long proportionalBytes(Sample sample) {
    String sums = table.text("/proc/" + sample.pid() + "/smaps_rollup");
    return sums.contains("Pss_Anon:")
        ? KIB * (KeyedNumbers.get(sums, "Pss_Anon:") + KeyedNumbers.get(sums, "Pss_Shmem:"))
        : sample(sample.pid()).anonymous();
  }

  /** Returns the CPU time of the process and its reaped children. */
  public long cpuMs(int pid) {
    String stat = table.text("/proc/" + pid + "/stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    long ticks = 0;
    for (int i = FIRST_TIME_FIELD;
        i < Math.min(fields.length, FIRST_TIME_FIELD + TIME_FIELDS);
        i++) {
      ticks += Long.parseLong(fields[i]);
    }
    return ticks * MS_PER_TICK;
  }
}
