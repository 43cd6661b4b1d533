package dev.signalbox.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Dkron, on loopback. Submissions go to the leader, and start 50 registered jobs in turn. */
final class DkronScheduler implements Scheduler {
  private static final int JOBS = 50;

  /** Agents that start at the same time often never elect a leader. */
  private static final Duration STAGGER = Duration.ofSeconds(4);

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern LEADER = Pattern.compile("\"Name\":\\s*\"n(\\d)\"");

  private final Path directory = BenchServer.newDataDir();
  private final List<Process> agents = new ArrayList<>();
  private final List<String> httpAddresses = new ArrayList<>();
  private String leader = "";

  private DkronScheduler() throws IOException {}

  /** The program that {@code SIGNALBOX_BENCH_DKRON} names, or else {@code dkron} in the PATH. */
  static Optional<Launcher> find() {
    Stream<Path> inPath =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1))
            .map(directory -> Path.of(directory, "dkron"))
            .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path));
    return Optional.ofNullable(System.getenv("SIGNALBOX_BENCH_DKRON"))
        .filter(name -> !name.isEmpty())
        .map(Path::of)
        .or(inPath::findFirst)
        .map(program -> (servers, command) -> start(program.toAbsolutePath(), servers, command));
  }

  private static Scheduler start(Path program, int servers, List<String> command)
      throws IOException, InterruptedException {
    DkronScheduler dkron = new DkronScheduler();
    try {
      List<Integer> ports = BenchCluster.freePorts(3 * servers);
      for (int i = 0; i < servers; i++) {
        Thread.sleep(i == 0 ? Duration.ZERO : STAGGER);
        dkron.spawn(program, servers, ports);
      }
      dkron.awaitJobs(command);
      return dkron;
    } catch (IOException | InterruptedException e) {
      dkron.close();
      throw e;
    }
  }

  /** Each agent has three ports: for gossip, RPC and HTTP. */
  private void spawn(Path program, int servers, List<Integer> ports) throws IOException {
    int index = agents.size();
    String gossip = "127.0.0.1:" + ports.get(3 * index);
    httpAddresses.add("127.0.0.1:" + ports.get(3 * index + 2));
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "agent",
                "--server",
                "--disable-usage-stats",
                "--node-name=n" + index,
                "--bind-addr=" + gossip,
                "--advertise-addr=" + gossip,
                "--rpc-port=" + ports.get(3 * index + 1),
                "--http-addr=" + httpAddresses.getLast(),
                "--data-dir=" + directory.resolve("n" + index),
                "--bootstrap-expect=" + servers,
                "--retry-interval=1s"));
    for (int other = 0; other < servers; other++) {
      if (other != index) {
        command.add("--retry-join=127.0.0.1:" + ports.get(3 * other));
      }
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    agents.add(builder.redirectErrorStream(true).redirectOutput(BenchServer.log()).start());
  }

  private void awaitJobs(List<String> command) throws IOException, InterruptedException {
    long beganNs = System.nanoTime();
    while (true) {
      try {
        createJobs(command);
        return;
      } catch (IOException e) {
        if (System.nanoTime() - beganNs > READY_TIMEOUT.toNanos()) {
          throw new IOException("Dkron did not become ready; see " + BenchServer.log().file(), e);
        }
        Thread.sleep(100);
      }
    }
  }

  private void createJobs(List<String> command) throws IOException {
    try (HttpConnection first = new HttpConnection(httpAddresses.getFirst())) {
      Matcher name = LEADER.matcher(first.get("/v1/leader"));
      if (!name.find()) {
        throw new IOException("Dkron has no leader");
      }
      leader = httpAddresses.get(Integer.parseInt(name.group(1)));
    }
    try (HttpConnection connection = new HttpConnection(leader)) {
      for (int i = 0; i < JOBS; i++) {
        // Without the count in the tag, every agent would run the job.
        connection.post(
            "/v1/jobs",
            """
            {"name":"j%d","schedule":"@yearly","tags":{"server":"true:1"},"executor":"shell",
             "executor_config":{"command":"%s","shell":"false"}}"""
                .formatted(i, String.join(" ", command)));
      }
    }
  }

  @Override
  public HttpConnection.Post submission(int index) {
    return new HttpConnection.Post(leader, "/v1/jobs/j" + (index % JOBS) + "/run", "");
  }

  /** An agent's children are its plugins, which start the tasks. */
  @Override
  public List<ProcessHandle> processes() {
    return agents.stream()
        .flatMap(agent -> Stream.concat(Stream.of(agent.toHandle()), agent.children()))
        .toList();
  }

  @Override
  public void close() throws IOException {
    processes().forEach(ProcessHandle::destroyForcibly);
    agents.forEach(agent -> agent.onExit().join());
    BenchServer.delete(directory);
  }
}
