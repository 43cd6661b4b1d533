package dev.signalbox.e2e.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Controls the task supervisor, a process that outlives its server or worker. */
public final class SupervisorProcesses {
  private SupervisorProcesses() {}

  /** Kills all task supervisors of a data directory. */
  public static void kill(Path dataDir) throws IOException {
    find(dataDir).forEach(ProcessHandle::destroyForcibly);
  }

  public static List<ProcessHandle> find(Path dataDir) throws IOException {
    Path worker = dataDir.toRealPath().resolve("worker");
    return ProcessHandle.allProcesses()
        .filter(process -> workingDirectory(process).startsWith(worker + "/keeper-"))
        .toList();
  }

  private static String workingDirectory(ProcessHandle process) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).toString();
    } catch (IOException e) {
      return ""; // The process has exited, or belongs to another user.
    }
  }
}
