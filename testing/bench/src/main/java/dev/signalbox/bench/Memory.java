package dev.signalbox.bench;

import dev.signalbox.api.v1.RunManyRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;

final class Memory {
  private static final int RUNS = 100_000;
  private static final int BATCH = 500;

  private Memory() {}

  static List<Figure> idle() throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir()).afterWarmUp()) {
      server.blocking().run(BenchServer.command("default", "true"));
      // Wait before measuring, because the server and its task supervisor return free native memory
      // to the OS only every five seconds.
      Thread.sleep(6_000);
      double residentMb = 0;
      double anonymousMb = 0;
      for (ProcessHandle process : BenchServer.processesOf(server.dataDir()).toList()) {
        residentMb += residentBytes(process.pid()) / 1e6;
        anonymousMb += statusBytes(process.pid(), "RssAnon:") / 1e6;
      }
      String of = "server and task supervisor, ";
      return List.of(
          new Figure(
              "memory_idle", residentMb, "MB", 0, of + "resident", "<= 200 MB", residentMb <= 200),
          new Figure(
              "memory_idle_anonymous",
              anonymousMb,
              "MB",
              0,
              of + "RssAnon",
              "<= 140 MB",
              anonymousMb <= 140));
    }
  }

  static List<Figure> queued() throws Exception {
    try (BenchServer server = Submissions.parked()) {
      fill(server, BATCH);
      double before = heapBytes(server.pid());
      fill(server, RUNS);
      double each = (heapBytes(server.pid()) - before) / RUNS;
      return List.of(
          new Figure(
              "memory_queued",
              each,
              "bytes/run",
              0,
              "heap after a full collection",
              "<= 1536",
              each <= 1_536));
    }
  }

  static void fill(BenchServer server, int runs) {
    RunManyRequest.Builder batch = RunManyRequest.newBuilder();
    for (int i = 0; i < BATCH; i++) {
      batch.addRequests(BenchServer.command("parked", "echo", "hello", "world"));
    }
    for (int i = 0; i < runs / BATCH; i++) {
      server.blocking().runMany(batch.build());
    }
  }

  static double residentBytes(long pid) throws IOException {
    return statusBytes(pid, "VmRSS:");
  }

  private static double statusBytes(long pid, String field) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
      if (line.startsWith(field)) {
        return Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024;
      }
    }
    return 0;
  }

  /** Bytes of live objects; the histogram collects garbage first. */
  static double heapBytes(long pid) throws IOException, InterruptedException {
    String text = BenchServer.jcmd(pid, "GC.class_histogram");
    String total = text.lines().filter(l -> l.startsWith("Total")).findFirst().orElseThrow();
    // The line has the form "Total OBJECTS BYTES".
    Scanner words = new Scanner(total);
    words.next();
    words.next();
    return words.nextDouble();
  }
}
