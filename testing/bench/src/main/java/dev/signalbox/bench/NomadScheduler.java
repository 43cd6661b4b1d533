package dev.signalbox.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.SocketFactory;

/**
 * Nomad on loopback, without TLS or ACLs. Each agent is a server and a client. Submissions dispatch
 * a parameterized batch job through all agents in turn.
 */
final class NomadScheduler implements Scheduler {
  static final String MISSING = "no baseline: SIGNALBOX_BENCH_NOMAD is not set";

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(90);

  private final Path directory = BenchServer.newDataDir();
  private final List<Process> agents = new ArrayList<>();
  private final List<HttpConnection.Post> submissions = new ArrayList<>();

  private NomadScheduler() throws IOException {}

  /** The path of the Nomad binary, if {@code SIGNALBOX_BENCH_NOMAD} is set. */
  static Optional<String> program() {
    return Optional.ofNullable(System.getenv("SIGNALBOX_BENCH_NOMAD"));
  }

  static Optional<Launcher> find() {
    return program().map(program -> (servers, command) -> start(program, servers, command));
  }

  private static Scheduler start(String program, int servers, List<String> command)
      throws IOException, InterruptedException {
    NomadScheduler nomad = new NomadScheduler();
    try {
      List<Integer> ports = BenchCluster.freePorts(3 * servers);
      for (int i = 0; i < servers; i++) {
        nomad.spawn(program, ports);
      }
      try (HttpConnection ready = nomad.awaitClients()) {
        ready.post("/v1/jobs", job(command));
      }
      return nomad;
    } catch (IOException | InterruptedException e) {
      nomad.close();
      throw e;
    }
  }

  /** Each agent has three ports: for HTTP, RPC and gossip. */
  private void spawn(String program, List<Integer> ports) throws IOException {
    int index = agents.size();
    List<Integer> own = ports.subList(3 * index, 3 * index + 3);
    Path data = directory.resolve("n" + index);
    Path config = directory.resolve(index + ".hcl");
    Files.writeString(config, agentConfig(index, data, own, ports));
    var endpoint =
        new HttpConnection.Endpoint("127.0.0.1:" + own.get(0), SocketFactory.getDefault(), "");
    submissions.add(new HttpConnection.Post(endpoint, "/v1/job/start/dispatch", "{}"));
    var builder = new ProcessBuilder(program, "agent", "-config", config.toString());
    agents.add(builder.redirectErrorStream(true).redirectOutput(BenchServer.log()).start());
  }

  /** The allowlist omits the fingerprinters that would contact cloud metadata services. */
  private static String agentConfig(int index, Path data, List<Integer> own, List<Integer> all) {
    return """
      name = "n%d"
      data_dir = "%s"
      bind_addr = "127.0.0.1"
      disable_update_check = true
      log_level = "warn"
      ports { http = %d rpc = %d serf = %d }
      advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }
      consul { auto_advertise = false server_auto_join = false client_auto_join = false }
      server {
        enabled = true
        bootstrap_expect = %d
        server_join { retry_join = ["127.0.0.1:%d"] retry_interval = "1s" }
      }
      client {
        enabled = true
        network_interface = "lo"
        cpu_total_compute = 100000
        gc_max_allocs = 5000
        gc_disk_usage_threshold = 99
        options = {
          "driver.allowlist" = "raw_exec"
          "fingerprint.allowlist" = "arch,cpu,host,memory,network,nomad,signal,storage"
        }
      }
      plugin "raw_exec" { config { enabled = true } }
      """
        .formatted(index, data, own.get(0), own.get(1), own.get(2), all.size() / 3, all.get(2));
  }

  private static String job(List<String> command) {
    return """
      {"Job":{"ID":"start","Type":"batch","ParameterizedJob":{},"TaskGroups":[{"Name":"g",
       "EphemeralDisk":{"SizeMB":10},"Tasks":[{"Name":"t","Driver":"raw_exec",
       "Config":{"command":"%s","args":["%s"]},"Resources":{"CPU":1,"MemoryMB":16},
       "LogConfig":{"MaxFiles":1,"MaxFileSizeMB":1}}]}]}}"""
        .formatted(command.get(0), command.get(1));
  }

  private HttpConnection awaitClients() throws IOException, InterruptedException {
    HttpConnection.Endpoint first = submission(0).endpoint();
    long deadlineNs = System.nanoTime() + READY_TIMEOUT.toNanos();
    while (System.nanoTime() < deadlineNs) {
      try (HttpConnection connection = new HttpConnection(first)) {
        if (connection.get("/v1/nodes").split("\"Status\":\"ready\"", -1).length > agents.size()) {
          return new HttpConnection(first);
        }
      } catch (IOException e) {
        // The agent is not listening yet, or has no leader.
      }
      Thread.sleep(100);
    }
    throw new IOException("Nomad did not become ready; see " + BenchServer.log().file());
  }

  @Override
  public HttpConnection.Post submission(int index) {
    return submissions.get(index % submissions.size());
  }

  /** Only the Nomad agents, because their helper processes exit with each task. */
  @Override
  public List<ProcessHandle> processes() {
    return agents.stream().map(Process::toHandle).toList();
  }

  @Override
  public void close() throws IOException {
    for (Process agent : agents) {
      List<ProcessHandle> helpers = agent.descendants().toList();
      agent.destroyForcibly().onExit().join();
      helpers.forEach(ProcessHandle::destroyForcibly);
    }
    BenchServer.delete(directory);
  }
}
