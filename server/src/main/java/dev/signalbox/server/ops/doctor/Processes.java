package dev.signalbox.server.ops.doctor;

import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads facts about this machine's processes from /proc. */
final class Processes {
  private static final Path PROC = Path.of("/proc");
  private static final String LISTENING = "0A";

  private Processes() {}

  static String ownUser() throws IOException {
    return Files.getOwner(PROC.resolve("self")).getName();
  }

  /** Whether a signal such as SIGSTOP has suspended the process. */
  static boolean isStopped(long pid) {
    return Disk.lines(PROC.resolve(pid + "/status")).stream()
        .anyMatch(line -> line.matches("State:\\s+T.*"));
  }

  static long openFilesMax(long pid) throws IOException {
    return Disk.lines(PROC.resolve(pid + "/limits")).stream()
        .filter(line -> line.matches("Max open files +[0-9]+ .*"))
        .map(line -> Long.parseLong(line.split(" +", -1)[3]))
        .findFirst()
        .orElseThrow(() -> new IOException("cannot read the limits of pid " + pid));
  }

  /** Finds the pid that listens on a TCP port. Only root can see other users' processes. */
  static Optional<Long> listener(int port) {
    Set<String> sockets = new TreeSet<>();
    String suffix = String.format(Locale.ROOT, ":%04X", port);
    for (String table : List.of("net/tcp", "net/tcp6")) {
      for (String line : Disk.lines(PROC.resolve(table))) {
        String[] fields = line.strip().split(" +", -1);
        if (fields.length > 9 && fields[1].endsWith(suffix) && fields[3].equals(LISTENING)) {
          sockets.add("socket:[" + fields[9] + "]");
        }
      }
    }
    return ProcessHandle.allProcesses()
        .map(ProcessHandle::pid)
        .filter(pid -> holds(pid, sockets))
        .findFirst();
  }

  private static boolean holds(long pid, Set<String> sockets) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(PROC.resolve(pid + "/fd"))) {
      for (Path file : files) {
        if (sockets.contains(target(file))) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException goneOrHidden) {
      return false;
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  /** Describes a process without its arguments, which may hold credentials. */
  static String describe(long pid) {
    return "pid " + pid + " (" + String.join(" ", Disk.lines(PROC.resolve(pid + "/comm"))) + ")";
  }
}
