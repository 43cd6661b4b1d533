package dev.signalbox.testrunner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The processes of one test JVM: its {@link Subreaper}, and all that descends from it. */
final class ProcessTree {
  private static final int MS_PER_CLOCK_TICK = 10;

  private ProcessTree() {}

  /** Ends this JVM when its parent is gone. */
  static void exitWithParent() {
    ProcessHandle.current()
        .parent()
        .ifPresent(
            parent -> {
              var _ = parent.onExit().thenRun(() -> System.exit(1));
            });
  }

  /** Returns the CPU time of the whole tree so far, including processes that have ended. */
  static long cpuMs() {
    ProcessHandle root = ProcessHandle.current().parent().orElse(ProcessHandle.current());
    return Stream.concat(Stream.of(root), root.descendants()).mapToLong(ProcessTree::cpuMs).sum();
  }

  /**
   * Returns the CPU time of a process and its reaped children: fields 14 to 17 in proc_pid_stat(5).
   */
  private static long cpuMs(ProcessHandle process) {
    try {
      String stat =
          Files.readString(
              Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
      // Count fields from the last ')', because the second field is the program's name in
      // parentheses, which may itself contain spaces and parentheses.
      return MS_PER_CLOCK_TICK
          * Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
              .skip(11)
              .limit(4)
              .mapToLong(Long::parseLong)
              .sum();
    } catch (IOException e) {
      return 0; // The process just ended; its parent will include its time.
    }
  }
}
