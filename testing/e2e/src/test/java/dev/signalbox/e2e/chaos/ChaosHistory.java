package dev.signalbox.e2e.chaos;

import dev.signalbox.e2e.chaos.ChaosWorkload.Call;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Shell;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Records concurrent reads and writes through every server during one fault, and has them checked
 * for linearizability. Each client stays with its server, and never repeats a write.
 */
final class ChaosHistory implements AutoCloseable {
  /**
   * The deadline of each call. It exceeds the time for which a server retries forwarding a write to
   * the leader.
   */
  private static final int DEADLINE_S = 12;

  /**
   * The most writes with an unknown outcome per key, because the linearizability checker's time
   * grows exponentially with their number.
   */
  private static final int OPEN_WRITES_MAX = 6;

  private static final int BACKOFF_MS_MAX = 400;

  /** An existing key, with its remaining allowance of writes and of unknown-outcome writes. */
  private record Target(ChaosWorkload.Key key, Semaphore writes, Semaphore openWrites) {}

  private final Machines machines;
  private final ChaosWitness witness;
  private final ChaosReport report;
  private final AtomicInteger numbers;
  private final long clockOffsetNs = System.currentTimeMillis() * 1_000_000 - System.nanoTime();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<ChaosWorkload, List<Target>> targets = new EnumMap<>(ChaosWorkload.class);
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Set<String> missing = ConcurrentHashMap.newKeySet();
  private int clients;

  /**
   * @param numbers for keys and values that are unique among all histories
   */
  ChaosHistory(Machines machines, ChaosWitness witness, ChaosReport report, AtomicInteger numbers) {
    this.machines = machines;
    this.witness = witness;
    this.report = report;
    this.numbers = numbers;
  }

  /** Builds the linearizability checker. Skips the test if Go is not installed. */
  static void buildChecker() throws Exception {
    Shell.assumeInstalled("go");
    Shell.run("\"$0\"/testing/e2e/linearizability/build", Launcher.root().toString()).orThrow();
  }

  /** Starts the clients, and waits until each kind of call has succeeded. */
  void start() throws Exception {
    for (ChaosWorkload workload : ChaosWorkload.values()) {
      targets.put(workload, new CopyOnWriteArrayList<>());
      workload.callNames().forEach(name -> missing.add(workload + " " + name));
    }
    for (Machine machine : machines.all()) {
      for (ChaosWorkload workload : ChaosWorkload.values()) {
        Caller reader = new Caller(clients++, workload, machine);
        threads.execute(() -> reader.repeat(workload.pace().readPauseMs(), reader::read));
        for (int i = 0; i < workload.pace().writers(); i++) {
          Caller writer = new Caller(clients++, workload, machine);
          threads.execute(() -> writer.repeat(workload.pace().writePauseMs(), writer::write));
        }
      }
    }
    Await.until("each kind of call succeeds", missing::isEmpty);
  }

  /**
   * Stops the clients, reads each key once more, and checks the history. The file is kept only
   * after a violation.
   */
  void check(Path file) throws Exception {
    close();
    List<Machine> servers = machines.servers();
    int turn = 0;
    for (ChaosWorkload workload : ChaosWorkload.values()) {
      for (Target target : targets(workload)) {
        Machine server = servers.get(turn++ % servers.size());
        Caller client = new Caller(clients, workload, server);
        Await.until(
            server + " answers for " + target.key().name,
            () -> client.send(target.key(), workload.read(target.key())));
      }
    }
    Files.write(file, lines);
    Shell.Result result =
        Shell.run(
            "\"$0\"/testing/e2e/target/linearizability \"$1\"",
            Launcher.root().toString(),
            file.toString());
    if (result.exitCode() == 0) {
      Files.delete(file);
    } else {
      report.violation("linearizability", "%s%n%s", file, result.output().strip());
    }
  }

  private List<Target> targets(ChaosWorkload workload) {
    return targets.getOrDefault(workload, List.of());
  }

  private final class Caller {
    private final int number;
    private final ChaosWorkload workload;
    private final Machine server;

    Caller(int number, ChaosWorkload workload, Machine server) {
      this.number = number;
      this.workload = workload;
      this.server = server;
    }

    void repeat(int meanPauseMs, Callable<Boolean> step) {
      try {
        while (true) {
          Thread.sleep(1 + Chaos.CLIENT_RANDOM.nextInt(2 * meanPauseMs));
          // Without a connection, a write would fail at once but be recorded with an unknown
          // outcome.
          boolean reachable = machines.servers().contains(server) && server.isConnected();
          long startNs = System.nanoTime();
          boolean answered = reachable && step.call();
          // Back off after slow calls, to leave CPU for a server that is starting.
          long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
          Thread.sleep(answered ? Math.min(2 * tookMs, BACKOFF_MS_MAX) : BACKOFF_MS_MAX);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        report.violation("error", "a %s client of %s got %s", workload, server, e);
      }
    }

    /** Reads the newest key, or one time in four any of them. */
    boolean read() {
      List<Target> all = targets(workload);
      if (all.isEmpty()) {
        return true;
      }
      var random = Chaos.CLIENT_RANDOM;
      ChaosWorkload.Key key =
          (random.nextInt(4) == 0 ? all.get(random.nextInt(all.size())) : all.getLast()).key();
      return send(key, workload.read(key));
    }

    /** Writes to the newest key, or creates a key if the newest has used up its writes. */
    boolean write() {
      List<Target> all = targets(workload);
      int unique = numbers.incrementAndGet();
      Target newest = all.isEmpty() ? null : all.getLast();
      if (newest != null && newest.writes().tryAcquire() && newest.openWrites().tryAcquire()) {
        boolean known = send(newest.key(), workload.write(newest.key(), unique));
        newest.openWrites().release(known ? 1 : 0);
        return known;
      }
      var key = new ChaosWorkload.Key(workload + "-" + unique);
      int writes = workload.pace().writesPerKey();
      return send(key, workload.create(key, unique, witness))
          && all.add(new Target(key, new Semaphore(writes), new Semaphore(OPEN_WRITES_MAX)));
    }

    /** Records a call, and returns whether its outcome is known. */
    boolean send(ChaosWorkload.Key key, Call call) {
      var headers = new AtomicReference<Metadata>();
      var trailers = new AtomicReference<Metadata>();
      Channel channel =
          ClientInterceptors.intercept(
              call.token().isEmpty() ? server.channel() : server.channel(call.token()),
              new WithDeadline(),
              MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
      String value = ChaosWorkload.ABSENT;
      Status status = Status.OK;
      long callNs = System.nanoTime() + clockOffsetNs;
      try {
        value = call.send().apply(channel);
      } catch (StatusRuntimeException e) {
        status = e.getStatus();
      }
      long returnNs = System.nanoTime() + clockOffsetNs;
      boolean stale = ChaosClient.isStale(headers.get()) || ChaosClient.isStale(trailers.get());
      if (!stale && (status.isOk() || status.getCode() == Status.Code.NOT_FOUND)) {
        // A write that fails with NOT_FOUND changed nothing and only observed that the key is
        // absent, so record it as a read.
        String name = status.isOk() ? call.name() : ChaosWorkload.READ;
        add(key, name, value, callNs, returnNs);
        missing.remove(workload + " " + name);
        report.add("history: " + workload + " " + name);
        return true;
      }
      if (!stale && !ChaosClient.isTemporary(status)) {
        report.violation("error", "%s of %s on %s got %s", call.name(), key.name, server, status);
      }
      if (!call.name().equals(ChaosWorkload.READ)) {
        add(key, call.name(), call.value(), callNs, 0);
        report.add("history: writes with an unknown outcome");
      } else if (stale) {
        report.add("answers marked as stale");
      }
      return false;
    }

    private void add(ChaosWorkload.Key key, String name, String value, long callNs, long returnNs) {
      lines.add(
          """
          {"key":"%s","client":%d,"server":"%s","name":"%s","value":"%s","call":%d,"return":%d}\
          """
              .formatted(key.name, number, server, name, value, callNs, returnNs));
    }
  }

  private static final class WithDeadline implements ClientInterceptor {
    @Override
    public <A, B> ClientCall<A, B> interceptCall(
        MethodDescriptor<A, B> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withDeadlineAfter(DEADLINE_S, TimeUnit.SECONDS));
    }
  }

  /** Stops the clients. The outcome of an interrupted write stays unknown. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
