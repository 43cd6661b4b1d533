package dev.signalbox.worker.engine.process;

import dev.signalbox.worker.supervisor.SupervisorMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How tests start a supervisor: from the classes under test, with the flags of the real one. */
public final class SupervisorFixture {
  private SupervisorFixture() {}

  /** Returns a supervisor's command line without the directory argument. */
  public static List<String> supervisorCommand() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xms8m",
        "-Xmx48m",
        "-Xss512k",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseCompactObjectHeaders",
        "-XX:-UsePerfData",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        classPath(),
        SupervisorMain.class.getName());
  }

  /** Returns the command line for a main class, prefixed with {@code before}. */
  public static List<String> program(Class<?> main, String... before) {
    List<String> argv = new ArrayList<>(List.of(before));
    argv.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    argv.addAll(List.of("-cp", classPath(), main.getName()));
    return argv;
  }

  /**
   * Returns the class path with absolute entries, because the supervisor has another working
   * directory.
   */
  private static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Kills a worker's supervisors with SIGKILL. */
  public static void kill(Path worker) {
    // List the supervisors only once, because an open client starts a replacement.
    List<ProcessHandle> killed = supervisors(worker);
    killed.forEach(ProcessHandle::destroyForcibly);
    killed.forEach(supervisor -> supervisor.onExit().join());
  }

  /** Finds supervisors by working directory, because long command lines are reported truncated. */
  static List<ProcessHandle> supervisors(Path worker) {
    return ProcessHandle.allProcesses()
        .filter(process -> cwd(process.pid()).startsWith(worker) && isSupervisor(process))
        .toList();
  }

  private static boolean isSupervisor(ProcessHandle process) {
    return String.valueOf(cwd(process.pid()).getFileName()).startsWith("keeper-");
  }

  /** Returns, by pid, the command lines of processes whose working directory is below this one. */
  public static Map<Long, String> workingIn(Path directory) {
    Map<Long, String> found = new TreeMap<>();
    ProcessHandle.allProcesses()
        .filter(process -> cwd(process.pid()).startsWith(directory))
        .filter(process -> !isSupervisor(process))
        .forEach(
            process -> found.put(process.pid(), process.info().commandLine().orElse("(gone)")));
    return found;
  }

  /** Kills the supervisor and all processes whose working directory is below the worker's. */
  public static void clean(Path worker) {
    kill(worker);
    workingIn(worker)
        .keySet()
        .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
  }

  private static Path cwd(long pid) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + pid + "/cwd"));
    } catch (IOException e) {
      return Path.of("/");
    }
  }
}
