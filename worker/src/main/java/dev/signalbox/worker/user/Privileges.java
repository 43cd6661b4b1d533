package dev.signalbox.worker.user;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** What a process passes on to its children, from /proc/PID/status and /proc/PID/limits. */
public record Privileges(List<String> status, String limits) {
  private static final Pattern INHERITED =
      Pattern.compile("(Uid|Gid|Groups|Umask|Cap\\w+|NoNewPrivs|Seccomp):.*");

  public Privileges {
    status = List.copyOf(status);
  }

  public static Privileges of(ProcessHandle process) throws IOException {
    Path directory =
        Path.of(
            "/proc",
            process.equals(ProcessHandle.current()) ? "self" : Long.toString(process.pid()));
    return new Privileges(
        Files.readAllLines(directory.resolve("status"), StandardCharsets.ISO_8859_1).stream()
            .filter(INHERITED.asMatchPredicate())
            .toList(),
        Files.readString(directory.resolve("limits")));
  }

  /** Whether a process has other privileges than this one. False if it has ended. */
  public static boolean differ(ProcessHandle other) {
    try {
      return !of(other).equals(of(ProcessHandle.current()));
    } catch (IOException e) {
      return false;
    }
  }

  /** The first value of a status line, or "0" if the kernel has no such line. */
  String field(String name) {
    return status.stream()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.split("\\s+", -1)[1])
        .findFirst()
        .orElse("0");
  }
}
