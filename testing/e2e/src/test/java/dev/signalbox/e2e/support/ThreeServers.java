package dev.signalbox.e2e.support;

import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.ServerInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three real servers of one cluster; each keeps its address. */
public final class ThreeServers implements AutoCloseable {
  private static final int TRIES_MAX = 500;
  private static final long PAUSE_NS = 20_000_000;

  private static final long ANSWER_S_MAX = 15;

  private static final Set<Status.Code> GONE =
      EnumSet.of(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN, Status.Code.DEADLINE_EXCEEDED);

  private final List<TestServer> all = new ArrayList<>();

  /** The index of the server that clients use. It starts as a follower. */
  private int clients = 1;

  public static ThreeServers embedded(Path directory, String... arguments) throws Exception {
    return start(0, dataDirs(directory), arguments);
  }

  /** Only the first server, which leads at first, is a process that can be killed. */
  public static ThreeServers spawnFirst(Path directory, String... arguments) throws Exception {
    return start(1, dataDirs(directory), arguments);
  }

  public static ThreeServers spawn(Path directory, String... arguments) throws Exception {
    return spawn(dataDirs(directory), arguments);
  }

  public static ThreeServers spawn(List<Path> dataDirs, String... arguments) throws Exception {
    return start(dataDirs.size(), dataDirs, arguments);
  }

  private static List<Path> dataDirs(Path directory) {
    return List.of(directory.resolve("a"), directory.resolve("b"), directory.resolve("c"));
  }

  /**
   * Starts a cluster on the first server, and joins the others.
   *
   * @param arguments passed to each server
   */
  private static ThreeServers start(int processes, List<Path> dataDirs, String... arguments)
      throws Exception {
    ThreeServers servers = new ThreeServers();
    try {
      for (Path dataDir : dataDirs) {
        servers.add(servers.all.size() < processes, dataDir, arguments);
      }
    } catch (Exception | AssertionError e) {
      servers.close();
      throw e;
    }
    return servers;
  }

  private void add(boolean spawn, Path dataDir, String... more) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--compare-every", "20"));
    arguments.addAll(List.of(more));
    arguments.addAll(List.of("--listen", TestServer.freeAddress()));
    if (!all.isEmpty()) {
      arguments.addAll(List.of("--join", all.getFirst().address()));
    }
    String[] words = arguments.toArray(String[]::new);
    all.add(spawn ? TestServer.spawn(dataDir, words) : TestServer.embedded(dataDir, words));
  }

  public List<TestServer> all() {
    return List.copyOf(all);
  }

  /** Returns a server. The index wraps around. */
  public TestServer get(int index) {
    return all.get(index % all.size());
  }

  /** The comma-separated addresses of all servers, starting at index {@code first}. */
  public String addresses(int first) throws IOException {
    StringJoiner addresses = new StringJoiner(",");
    for (int i = 0; i < all.size(); i++) {
      addresses.add(get(first + i).address());
    }
    return addresses.toString();
  }

  /** Waits until exactly one server is the leader. */
  public TestServer leader() throws Exception {
    List<TestServer> leading = new ArrayList<>();
    Await.until(
        "one server leads",
        () -> {
          leading.clear();
          all.stream().filter(ThreeServers::leads).forEach(leading::add);
          return leading.size() == 1;
        });
    return leading.getFirst();
  }

  private static boolean leads(TestServer server) {
    try {
      return info(server).getLeader();
    } catch (StatusRuntimeException e) {
      return false; // The server is down or paused.
    }
  }

  public static ServerInfo info(TestServer server) {
    return server.api().getServerInfo(GetServerInfoRequest.getDefaultInstance());
  }

  /** Submits like a client with failover: uses one server until it becomes unavailable. */
  public Job submit(RunRequest request, String requestId) {
    RunRequest known = request.toBuilder().setRequestId(requestId).build();
    for (int i = 0; ; i++) {
      try {
        return get(clients).api().withDeadlineAfter(ANSWER_S_MAX, TimeUnit.SECONDS).run(known);
      } catch (StatusRuntimeException e) {
        if (i > TRIES_MAX || !GONE.contains(e.getStatus().getCode())) {
          throw e;
        }
        clients++;
        LockSupport.parkNanos(PAUSE_NS);
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (TestServer server : all) {
      server.discard();
    }
  }
}
