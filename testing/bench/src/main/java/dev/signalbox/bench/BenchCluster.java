package dev.signalbox.bench;

import com.google.common.io.Closer;
import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.RunRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A cluster of three server processes on this machine, with addresses stable across restarts. */
final class BenchCluster implements AutoCloseable {
  private static final int SERVERS = 3;
  private static final long PAUSE_MS = 5;

  private final List<Path> dataDirs = new ArrayList<>();
  private final List<String> ports = new ArrayList<>();
  private final List<BenchServer> servers = new ArrayList<>();
  private final Build build;
  private final List<String> more;

  private BenchCluster(Build build, List<String> more) {
    this.build = build;
    this.more = more;
  }

  /** Starts the servers one at a time, each with these extra arguments. */
  static BenchCluster start(String... more) throws IOException {
    return startFrom(Build.current(), more);
  }

  /** Starts a cluster with extra JVM options. */
  static BenchCluster startWith(String options, String... more) throws IOException {
    return startFrom(Build.current().with("SIGNALBOX_SERVER_OPTS", options), more);
  }

  static BenchCluster startFrom(Build build, String... more) throws IOException {
    return startOn(BenchServer.newDataDir(), build, more);
  }

  /** Starts the first server on this data directory, which {@link #close} deletes. */
  static BenchCluster startOn(Path first, Build build, String... more) throws IOException {
    BenchCluster cluster = new BenchCluster(build, List.of(more));
    for (int i = 0; i < SERVERS; i++) {
      cluster.ports.add("127.0.0.1:" + freePorts(1).getFirst());
      cluster.dataDirs.add(i == 0 ? first : BenchServer.newDataDir());
      cluster.servers.add(cluster.spawn(i));
    }
    return cluster;
  }

  /** Distinct loopback ports that are free now. */
  static List<Integer> freePorts(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    try (Closer closer = Closer.create()) {
      while (ports.size() < count) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ports.add(closer.register(socket).getLocalPort());
      }
    }
    return ports;
  }

  private BenchServer spawn(int index) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--listen", ports.get(index)));
    if (index > 0) {
      arguments.addAll(List.of("--join", ports.getFirst()));
    }
    arguments.addAll(more);
    return BenchServer.startFrom(build, dataDirs.get(index), arguments.toArray(String[]::new));
  }

  /** Kills all servers, restarts them concurrently, and returns the time until all are ready. */
  double coldStartMs() throws Exception {
    for (BenchServer server : servers) {
      server.kill();
    }
    long beganNs = System.nanoTime();
    List<CompletableFuture<BenchServer>> starting = new ArrayList<>();
    for (int i = 0; i < SERVERS; i++) {
      int index = i;
      starting.add(
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  return spawn(index);
                } catch (IOException e) {
                  throw new java.io.UncheckedIOException(e);
                }
              },
              task -> Thread.ofVirtual().start(task)));
    }
    for (int i = 0; i < SERVERS; i++) {
      servers.set(i, starting.get(i).get());
    }
    return (System.nanoTime() - beganNs) / 1e6;
  }

  List<BenchServer> servers() {
    return List.copyOf(servers);
  }

  /** Waits for a leader, and returns it. */
  BenchServer leader() throws InterruptedException {
    while (true) {
      for (BenchServer server : servers) {
        if (server
            .blocking()
            .getServerInfo(GetServerInfoRequest.getDefaultInstance())
            .getLeader()) {
          return server;
        }
      }
      Thread.sleep(PAUSE_MS);
    }
  }

  /** Kills and restarts a follower, and returns the time until it has {@code liveRuns} runs. */
  double followerRestartMs(long liveRuns) throws Exception {
    int follower = (servers.indexOf(leader()) + 1) % SERVERS;
    servers.get(follower).kill();
    long beganNs = System.nanoTime();
    BenchServer again = spawn(follower);
    servers.set(follower, again);
    while (again.blocking().getServerInfo(GetServerInfoRequest.getDefaultInstance()).getLiveRuns()
        < liveRuns) {
      Thread.sleep(PAUSE_MS);
    }
    return (System.nanoTime() - beganNs) / 1e6;
  }

  /** Kills the leader, and returns the time until another server acknowledges a submission. */
  double failoverMs(RunRequest request) throws Exception {
    BenchServer leader = leader();
    int killed = servers.indexOf(leader);
    leader.kill();
    long beganNs = System.nanoTime();
    Job acknowledged = submitted(killed, request);
    double ms = (System.nanoTime() - beganNs) / 1e6;
    if (acknowledged.getId().isEmpty()) {
      throw new IllegalStateException("no run");
    }
    servers.set(killed, spawn(killed));
    return ms;
  }

  private Job submitted(int killed, RunRequest request) throws InterruptedException {
    for (int i = killed + 1; ; i++) {
      if (i % SERVERS == killed) {
        continue;
      }
      try {
        return servers
            .get(i % SERVERS)
            .blocking()
            .withDeadlineAfter(30, TimeUnit.SECONDS)
            .run(request);
      } catch (StatusRuntimeException e) {
        Thread.sleep(PAUSE_MS);
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (BenchServer server : servers) {
      server.close();
    }
  }
}
