package dev.signalbox.bench;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.server.store.archive.ArchivedObjects;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Compares the time to read the tail of a 1 GB log and of a tiny log from an S3 bucket. */
final class ArchivedTails {
  private static final int PORT = Integer.getInteger("signalbox.s3Port", 19_900);
  private static final int TINY_LINES = 200;
  private static final int WARM_UP_LINES = 10_000;
  private static final int WARM_UP_RUNS = Math.clamp(LogTails.LINES / WARM_UP_LINES, 1, 100);
  private static final int COLD_SAMPLES = 9;
  private static final int CACHED_SAMPLES = 51;
  private static final long POLL_MS = 200;
  private static final long WAIT_MS_MAX = 600_000;

  private ArchivedTails() {}

  static List<Figure> all() throws Exception {
    Path directory = BenchServer.newDataDir();
    Process s3 =
        new ProcessBuilder(
                BenchServer.root().resolve("testing/s3/start").toString(),
                String.valueOf(PORT),
                directory.toString())
            .redirectErrorStream(true)
            .redirectOutput(BenchServer.log())
            .start();
    try {
      await("the S3 server", () -> Files.exists(directory.resolve("ready")) || !s3.isAlive());
      if (!s3.isAlive()) {
        System.err.println(
            "log-tail-s3 did not run: SeaweedFS did not start; see " + BenchServer.log().file());
        return List.of();
      }
      try (BenchServer server =
          BenchServer.start(
              BenchServer.newDataDir(),
              "--output.max=2GiB",
              "--s3.endpoint=http://127.0.0.1:" + PORT,
              "--s3.access-key=file:" + directory.resolve("access-key"),
              "--s3.secret-key=file:" + directory.resolve("secret-key"),
              "--archive.url=s3://signalbox",
              "--archive.after=5s")) {
        return measure(server);
      }
    } finally {
      s3.destroyForcibly().waitFor();
      BenchServer.delete(directory);
    }
  }

  private static List<Figure> measure(BenchServer server) throws InterruptedException {
    List<String> runs =
        new ArrayList<>(List.of(start(server, LogTails.LINES), start(server, TINY_LINES)));
    for (int i = 0; i < WARM_UP_RUNS; i++) {
      runs.add(start(server, WARM_UP_LINES));
    }
    for (String run : runs) {
      GetRequest get = GetRequest.newBuilder().setRun(run).build();
      await(
          "the move of " + run,
          () -> server.blocking().get(get).hasEndTime() && LogTails.bytes(server, run) == 0);
    }
    runs.forEach(run -> LogTails.tailMs(server, run));
    long expiryMs = ArchivedObjects.CACHED_FOR.plusSeconds(1).toMillis();
    return List.of(
        compare("log_tail_s3", server, runs, COLD_SAMPLES, expiryMs),
        compare("log_tail_s3_cached", server, runs, CACHED_SAMPLES, 0));
  }

  /** Compares median tail times for the large log (first run) and the tiny log (second run). */
  private static Figure compare(
      String name, BenchServer server, List<String> runs, int samples, long pauseMs)
      throws InterruptedException {
    double[][] ms = new double[2][samples];
    for (int i = 0; i < samples; i++) {
      Thread.sleep(pauseMs);
      // Make one unmeasured call, because the first call after a pause is slower, whichever log it
      // reads.
      LogTails.tailMs(server, runs.getLast());
      for (int run : List.of(i % 2, 1 - i % 2)) {
        ms[run][i] = LogTails.tailMs(server, runs.get(run));
      }
    }
    double large = LogTails.median(ms[0]);
    double tiny = LogTails.median(ms[1]);
    return new Figure(
        name, large, "ms", tiny, "a log of 200 lines in the bucket", "<= 3x", large <= 3 * tiny);
  }

  private static String start(BenchServer server, long lines) {
    return server
        .blocking()
        .run(BenchServer.command("default", "sh", "-c", LogTails.script(lines)))
        .getId();
  }

  private static void await(String what, BooleanSupplier done) throws InterruptedException {
    for (long waitedMs = 0; !done.getAsBoolean(); waitedMs += POLL_MS) {
      if (waitedMs > WAIT_MS_MAX) {
        throw new IllegalStateException("timed out waiting for " + what);
      }
      Thread.sleep(POLL_MS);
    }
  }
}
