package dev.signalbox.server;

import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.config.ConfigResult;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.platform.runtime.Closing;
import dev.signalbox.server.platform.runtime.CpuWait;
import dev.signalbox.server.platform.runtime.SystemdService;
import dev.signalbox.server.platform.runtime.WarmUpThreads;
import dev.signalbox.server.worker.LocalWorker;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JIT compiler before the first real run. It starts a throwaway leader and follower in
 * this JVM, submits runs to them, and deletes them. They share only the compiled code and the task
 * supervisor with the real server.
 */
final class WarmUp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final String DIRECTORY = "warm-up.tmp";
  private static final String COMPLETE = "complete";

  /** Delays the warm-up, because other servers or the first client may be starting too. */
  private static final long DELAY_MS = 500;

  private static final long COMPILER_POLL_MS = 10;
  private static final int COMPILER_POLLS_MAX = 50;

  /** Exceeds the JIT compile threshold, which the launcher script sets to 64 calls. */
  private static final int ROUNDS = 72;

  /** The warm-up stops after this many real runs: they need the CPU, and warm up the JIT too. */
  private static final long REAL_RUNS_MAX = 10;

  /** Required so that the warm-up's files never make the real server reject submissions. */
  private static final long FREE_BYTES_MIN = 128L << 20;

  /** The largest heap to collect after the warm-up. A longer GC pause could cause an election. */
  private static final long COLLECTED_BYTES_MAX = 96L << 20;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final String setting = System.getenv().getOrDefault("SIGNALBOX_WARM_UP", "");
  private final Path dataDir;
  private final Path directory;
  private final LocalWorker.Factory workers;
  private final LongSupplier nextRealRun;
  private final long firstRealRun;
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread =
      Thread.ofPlatform().daemon().name("signalbox-warm-up").unstarted(this::run);
  private String outcome = "stopped";

  WarmUp(Path dataDir, LocalWorker.Factory workers, LongSupplier nextRealRun) {
    this.dataDir = dataDir;
    this.directory = dataDir.resolve(DIRECTORY);
    this.workers = workers;
    this.nextRealRun = nextRealRun;
    this.firstRealRun = nextRealRun.getAsLong();
  }

  /** A short-lived local server skips the warm-up, unless it is recording the AOT cache. */
  WarmUp start(boolean local) throws IOException {
    if (local ? setting.equals("on") && !WarmUpThreads.includeCurrent() : !setting.equals("off")) {
      // Checks for CPU overload on the calling thread. It has just started the server, so the time
      // that it spent waiting for a CPU is a meaningful sample.
      noteOverload();
      thread.start();
    } else if (Files.exists(directory)) {
      Disk.deleteTree(directory);
    }
    return this;
  }

  private void run() {
    long startNs = System.nanoTime();
    Logging.mute(WarmUpThreads::includeCurrent);
    WarmUpThreads.during(this::warmUp);
    if (outcome.equals(COMPLETE) && Runtime.getRuntime().totalMemory() <= COLLECTED_BYTES_MAX) {
      // An idle JVM would never free the throwaway servers' buffers.
      System.gc();
    }
    LOG.info(
        "event=warm-up-ended outcome=\"{}\" duration_ms={}",
        outcome,
        (System.nanoTime() - startNs) / 1_000_000);
  }

  private void warmUp() {
    try (Closing closing = new Closing()) {
      closing.add("directory", () -> Disk.deleteTree(directory));
      Disk.deleteTree(directory);
      if (stop.await(DELAY_MS, TimeUnit.MILLISECONDS) || !isWanted()) {
        return;
      }
      if (Files.getFileStore(dataDir).getUsableSpace() < FREE_BYTES_MIN) {
        outcome = "stopped: the disk is nearly full";
        return;
      }
      Server leader = startServer("leader", List.of());
      closing.add("leader", leader);
      if (isWanted()) {
        Server follower = startServer("follower", List.of("--join", leader.grpcAddress()));
        closing.add("follower", follower);
        exercise(leader, follower);
      }
    } catch (Exception e) {
      outcome = "failed: " + e;
    }
  }

  /** On an overloaded machine, the warm-up would delay real calls and even cause elections. */
  private void noteOverload() {
    if (!setting.equals("on") && CpuWait.isExcessive()) {
      outcome = "stopped: the machine has no spare CPU";
      stop.countDown();
    }
  }

  private boolean isWanted() {
    noteOverload();
    return stop.getCount() > 0 && nextRealRun.getAsLong() - firstRealRun <= REAL_RUNS_MAX;
  }

  /** Starts a throwaway server with {@code --local}, so that it rejects other OS users. */
  private Server startServer(String name, List<String> more) throws Exception {
    List<String> arguments = new ArrayList<>(more);
    arguments.addAll(List.of("--local", "--data-dir", directory.resolve(name).toString()));
    arguments.addAll(
        List.of("--listen", "127.0.0.1:0", "--http", "127.0.0.1:0", "--docker.host", "none"));
    ConfigResult config = ConfigLoader.load(arguments, notice -> {});
    if (!(config instanceof ConfigResult.Loaded loaded)) {
      throw new IllegalStateException(config.toString());
    }
    return Server.start(loaded.config(), true, SystemdService.none(), workers);
  }

  private void exercise(Server leader, Server follower) throws IOException, InterruptedException {
    try (var toLeader = new WarmUpClient(leader.grpcAddress(), leader.httpAddress());
        var toFollower = new WarmUpClient(follower.grpcAddress(), follower.httpAddress())) {
      for (int round = 0; round < ROUNDS; round++) {
        awaitCompiler();
        if (!isWanted()) {
          return;
        }
        toFollower.submitOverRest();
        (round % 2 == 0 ? toLeader : toFollower).runOverGrpc();
      }
      outcome = COMPLETE;
    }
  }

  /**
   * Waits until the JIT compiler is nearly idle. The compiler scans its whole queue to pick each
   * next method, so letting the queue grow would double the cost of compilation.
   */
  private void awaitCompiler() throws InterruptedException {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    if (compiler == null || !compiler.isCompilationTimeMonitoringSupported()) {
      return;
    }
    for (int i = 0; i < COMPILER_POLLS_MAX && isWanted(); i++) {
      long beforeMs = compiler.getTotalCompilationTime();
      Thread.sleep(COMPILER_POLL_MS);
      if (compiler.getTotalCompilationTime() - beforeMs <= 1) {
        return;
      }
    }
  }

  /** Stops the warm-up. If that times out, the next server start deletes its directory. */
  @Override
  public void close() {
    stop.countDown();
    try {
      if (thread.isAlive()) {
        thread.join(STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
