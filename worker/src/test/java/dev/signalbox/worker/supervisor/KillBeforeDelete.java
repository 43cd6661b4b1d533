package dev.signalbox.worker.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;

/**
 * Kills the processes that use a test's temporary directory before JUnit deletes it. Supervisors
 * and local servers outlive their test, and would create files during the deletion.
 */
public final class KillBeforeDelete implements TempDirDeletionStrategy {
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  @Override
  public DeletionResult delete(
      Path directory, AnnotatedElementContext element, ExtensionContext extension)
      throws IOException {
    long startNs = System.nanoTime();
    for (var users = usersOf(directory); !users.isEmpty(); users = usersOf(directory)) {
      if (System.nanoTime() - startNs > TIMEOUT_NS) {
        throw new IOException("processes " + users + " still use " + directory);
      }
      users.forEach(ProcessHandle::destroyForcibly);
      LockSupport.parkNanos(POLL_NS);
    }
    return Standard.INSTANCE.delete(directory, element, extension);
  }

  private static List<ProcessHandle> usersOf(Path directory) {
    return ProcessHandle.allProcesses().filter(process -> uses(process, directory)).toList();
  }

  private static boolean uses(ProcessHandle process, Path directory) {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    try {
      // Read /proc directly, because ProcessHandle.Info truncates the long command line of a JVM.
      return Files.readSymbolicLink(proc.resolve("cwd")).startsWith(directory)
          || new String(Files.readAllBytes(proc.resolve("cmdline")), StandardCharsets.UTF_8)
              .contains(directory + "/");
    } catch (IOException e) {
      return false; // The process has exited, or belongs to another user.
    }
  }
}
