package dev.signalbox.e2e.soak;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Measures the cluster's processes and directories from outside. */
final class SoakSampler {
  private final SoakCluster cluster;
  private final Path temporary;
  private final Path histograms;

  SoakSampler(SoakCluster cluster, Path temporary, Path histograms) throws IOException {
    this.cluster = cluster;
    this.temporary = temporary;
    this.histograms = Files.createDirectories(histograms);
  }

  /** The victim's process is left out, because it never lives long enough to show a leak. */
  Map<String, Long> measure(long second, TestServer victim) throws Exception {
    Map<String, Long> values = new TreeMap<>();
    values.put("all processes", processes());
    addFiles("tmp", temporary.toFile(), values);
    addNode(cluster.workerDir, values);
    for (TestServer server : cluster.servers) {
      addNode(server.dataDir(), values);
    }
    for (TestServer server : cluster.servers) {
      if (server != victim) {
        String name = "" + server.dataDir().getFileName();
        addJvms(server.dataDir(), server.process().pid(), second, values);
        List<String> metrics = cluster.metrics(cluster.servers.indexOf(server));
        if (!metrics.isEmpty()) {
          // Other labels, such as an operation, have a fixed set of values.
          long named = metrics.stream().filter(line -> line.contains("_name=\"")).count();
          values.put(name + " metric series of jobs and namespaces", named);
        }
      }
    }
    addJvms(cluster.workerDir, cluster.worker.pid(), second, values);
    return values;
  }

  /** Counts the processes that have the cluster's TMPDIR, and their descendants with zombies. */
  private long processes() {
    return ProcessHandle.allProcesses()
        .filter(this::belongsToCluster)
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .distinct()
        .count();
  }

  private boolean belongsToCluster(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/environ"), ISO_8859_1)
          .contains("TMPDIR=" + temporary + "\0");
    } catch (IOException e) {
      return false; // The process has exited, or belongs to another user.
    }
  }

  /** A data directory has series for each subdirectory, and for the files at its top. */
  private static void addNode(Path dataDir, Map<String, Long> values) {
    for (File file : list(dataDir.toFile())) {
      addFiles(
          dataDir.getFileName() + "/" + (file.isDirectory() ? file.getName() : ""), file, values);
    }
  }

  /** Uses {@link File}, whose methods tolerate that files disappear. */
  private static void addFiles(String name, File file, Map<String, Long> values) {
    values.merge(name + " files", 1L, Long::sum);
    values.merge(name + " bytes", file.isFile() ? file.length() : 0, Long::sum);
    if (!Files.isSymbolicLink(file.toPath())) {
      list(file).forEach(child -> addFiles(name, child, values));
    }
  }

  private static List<File> list(File directory) {
    File[] files = directory.listFiles();
    return files == null ? List.of() : List.of(files);
  }

  /**
   * A node's series have its pid, so that a restart cannot hide a leak. A supervisor's do not: on
   * an overloaded machine, it exits when its worker has been without a session for ten seconds.
   */
  private void addJvms(Path dataDir, long pid, long second, Map<String, Long> values)
      throws Exception {
    addJvm(dataDir.getFileName() + "-" + pid, pid, second, values);
    List<ProcessHandle> supervisors = SupervisorProcesses.find(dataDir);
    for (ProcessHandle process : supervisors) {
      // A supervisor's children can have its working directory too.
      if (process.parent().filter(supervisors::contains).isEmpty()
          && process.info().command().orElse("").endsWith("/java")) {
        addJvm(dataDir.getFileName() + "-supervisor", process.pid(), second, values);
      }
    }
  }

  private void addJvm(String name, long pid, long second, Map<String, Long> values)
      throws Exception {
    int threads = list(new File("/proc/" + pid + "/task")).size();
    if (threads == 0) {
      return;
    }
    values.put(name + " threads", (long) threads);
    values.put(name + " descriptors", (long) list(new File("/proc/" + pid + "/fd")).size());
    Path histogram = histograms.resolve(name + "-" + second + ".txt");
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/jcmd"));
    command.addAll(List.of("-J" + TestServer.QUICK_COMPILER, "-J-XX:+UseSerialGC"));
    command.addAll(List.of("" + pid, "GC.class_histogram"));
    Process jcmd =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(histogram.toFile())
            .start();
    jcmd.waitFor(1, TimeUnit.MINUTES);
    jcmd.destroyForcibly();
    List<String> lines = Files.readAllLines(histogram);
    if (!lines.isEmpty() && lines.getLast().startsWith("Total")) {
      values.put(name + " heap bytes", liveBytes(lines));
    }
  }

  /** Fillers are dead space that the collector did not compact. */
  private static long liveBytes(List<String> histogram) {
    return histogram.stream()
        .map(line -> line.strip().split(" +", -1))
        .filter(row -> row.length > 3 && row[0].endsWith(":") && !row[3].contains("vm.Filler"))
        .mapToLong(row -> Long.parseLong(row[2]))
        .sum();
  }
}
